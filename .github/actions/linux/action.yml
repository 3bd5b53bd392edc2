name: Prepare a Linux runner
description: Installs Node and Debian's network tools, and allows the namespaces that the tests make.
runs:
  using: composite
  steps:
    - uses: actions/setup-node@v7
      with: { node-version: 26, cache: npm }
    # Ubuntu refuses user namespaces to programs without an AppArmor profile.
    - run: sudo sysctl --write kernel.apparmor_restrict_unprivileged_userns=0
      shell: bash
    - run: sudo apt-get -qq update && sudo apt-get -qq -y install containernetworking-plugins iptables nftables
      shell: bash
