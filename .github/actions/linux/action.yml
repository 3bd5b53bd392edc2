name: Prepare a Linux runner
description: Installs what the tests cannot install themselves, and allows the namespaces that they make.
runs:
  using: composite
  steps:
    - uses: actions/setup-node@v7
      with: { node-version: 26, cache: npm }
    # The tests take their peers from conda-forge.
    - uses: mamba-org/setup-micromamba@v3
      with: { init-shell: none }
    - uses: actions/setup-python@v7
      with: { python-version-file: .python-version }
    - uses: actions/setup-go@v7
      with: { go-version: "1.27", cache: false }
    # Ubuntu refuses user namespaces to programs without an AppArmor profile.
    - run: sudo sysctl --write kernel.apparmor_restrict_unprivileged_userns=0
      shell: bash
    - run: |
        sudo apt-get -qq update
        sudo apt-get -qq -y install --no-install-recommends bind9-dnsutils binutils containernetworking-plugins \
          curl debian-archive-keyring iproute2 iptables libatomic1 nftables procps strace zsh
      shell: bash
