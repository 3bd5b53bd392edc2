# Stops the run before it changes an agent, if the inventory or a security file is wrong.
- name: Refuse --check, which would skip the inspection
  ansible.builtin.assert:
    quiet: true
    that: not ansible_check_mode
    fail_msg: This playbook does not support --check.

- name: Check the settings of each machine
  ansible.builtin.assert:
    quiet: true
    that: faults | select | length == 0
    fail_msg: "In the inventory, {{ inventory_hostname }} needs {{ faults | select | join(', and ') }}."
  vars:
    faults:
      - "{{ '' if konsul_role | default('') in ['server', 'client'] else 'server or client as its konsul_role' }}"
      - "{{ '' if konsul_package | default('') is search('[.](deb|rpm)$') else 'a .deb or an .rpm as its konsul_package' }}"
      - "{{ '' if konsul_datacenter is defined else 'konsul_datacenter' }}"
      - "{{ '' if konsul_hub is defined else 'konsul_hub' }}"

- name: List the servers
  ansible.builtin.set_fact:
    konsul_servers: "{{ lines | from_yaml }}"
  vars:
    lines: |
      {% for host in groups.konsul | map('extract', hostvars) if host.konsul_role == 'server' %}
      - name: "{{ host.inventory_hostname }}"
        datacenter: "{{ host.konsul_datacenter }}"
        address: "{{ host.konsul_address | default(host.ansible_host) }}"
      {% endfor %}
  run_once: true

- name: Check that the hub and each datacenter have a server
  ansible.builtin.assert:
    quiet: true
    that: own_servers | length > 0 and hub_servers | length > 0
    fail_msg: >-
      The inventory has no server in the datacenter
      {{ konsul_datacenter if hub_servers else konsul_hub ~ ', which konsul_hub names' }}.
      It has servers in: {{ konsul_servers | map(attribute='datacenter') | unique | join(', ') }}.

- name: Check that no machine has two names
  ansible.builtin.assert:
    quiet: true
    that: names | length == 0
    fail_msg: "These names have the same ansible_host: {{ names | join('; ') }}."
  vars:
    # Machines behind different ports or jump hosts may share an address.
    logins: |
      {% for host in groups.konsul | map('extract', hostvars) %}
      - name: "{{ host.inventory_hostname }}"
        login: {{ [host.ansible_host | default(host.inventory_hostname), host.ansible_port | default(''),
          host.ansible_ssh_common_args | default(''), host.ansible_ssh_extra_args | default('')] | join(' ') | to_json }}
      {% endfor %}
    names: >-
      {{ logins | from_yaml | groupby('login') | map('last') | selectattr(1, 'defined')
         | map('map', attribute='name') | map('join', ' and ') }}
  run_once: true

- name: Check the address
  ansible.builtin.assert:
    quiet: true
    that: konsul_address | default(ansible_host) is match('[0-9.]+$|.*:')
    fail_msg: Set konsul_address to the IP address at which other agents reach this machine.

- name: Check that the security file is beside the inventory
  ansible.builtin.assert:
    quiet: true
    that: security_source is file
    fail_msg: >-
      {{ security_source }} is missing. Fetch the federation's files from where you keep them.
      {% if konsul_datacenter != konsul_hub %}For a new spoke, run
      "konsul secure init -datacenter={{ konsul_datacenter }} -primary={{ konsul_hub }}" there. {% endif %}For a new federation, run
      "konsul secure init -datacenter={{ ([konsul_hub] + spokes) | join(',') }} -primary={{ konsul_hub }}".

- name: Check that the security files make each spoke a member of the hub's federation
  when: is_server and linked_spokes | length > 0
  tags: areas
  vars:
    linked_spokes: "{{ spokes if konsul_datacenter == konsul_hub else [konsul_datacenter] }}"
  block:
    - name: Compare the files
      ansible.builtin.command:
        argv: "{{ ['konsul', 'secure', 'check'] + ([konsul_hub] + linked_spokes) | map('regex_replace', '.+', 'konsul-\\g<0>-server.json') }}"
        chdir: "{{ inventory_dir }}"
      delegate_to: localhost
      become: false
      # A become of the inventory would outrank the keyword.
      vars: { ansible_become: false }
      register: membership
      changed_when: false
      failed_when: false

    - name: Refuse to trust a datacenter that is no member
      ansible.builtin.assert:
        quiet: true
        that: membership.rc == 0
        fail_msg: >-
          The hub trusts each datacenter of the inventory, but "konsul secure check" has failed.
          It needs the konsul command of this playbook's release on this computer, and the spokes' server files. It says:
          {{ membership.stderr | default('') or membership.msg }}
          Keep tenants out of the inventory. If an earlier run has linked it, run the playbook without it, and then
          "konsul operator area delete -peer-datacenter=NAME" at the hub.

- name: Copy the package
  ansible.builtin.copy:
    src: "{{ [inventory_dir, konsul_package] | path_join }}"
    dest: "{{ package_path }}"
    mode: "0644"

- name: Inspect the machine
  ansible.builtin.shell: |
    set -e
    {% if is_deb %}
    wanted=$(dpkg-deb --field {{ package_path }} Version)
    installed=$(dpkg-query --show --showformat='${Status} ${Version}' konsul | sed -n 's/.* installed //p')
    {% else %}
    wanted=$(rpm --query --queryformat='%{VERSION}-%{RELEASE}' --package {{ package_path }})
    installed=$(rpm --query --queryformat='%{VERSION}-%{RELEASE}' konsul || true)
    {% endif %}
    flag() { name=$1; shift; if "$@" >/dev/null; then echo "$name: true"; else echo "$name: false"; fi; }
    echo "version: '$(echo "${wanted%-*}" | tr '~' -)'"
    flag is_installed [ "$installed" = "$wanted" ]
    flag is_running systemctl is-active konsul
    flag runs_installed [ "/proc/$(systemctl show --value --property=MainPID konsul)/exe" -ef /usr/bin/konsul ]
    flag has_data sh -c 'ls -A /var/lib/konsul | grep .'
    flag has_libatomic sh -c 'ldconfig -p | grep libatomic.so.1'
    echo "security_sum: '$(sha256sum {{ security_path }} /etc/konsul/konsul-*.json | head -c 64)'"
  register: inspection
  changed_when: false

- name: Note the findings
  ansible.builtin.set_fact:
    found: "{{ inspection.stdout | from_yaml }}"

- name: Check that the machine has no other security file
  ansible.builtin.assert:
    quiet: true
    # An agent that has run without a file in /etc/konsul may have its keys elsewhere.
    that: >-
      found.security_sum == lookup('file', security_source, rstrip=false) | hash('sha256')
      or (found.security_sum == '' and not found.has_data)
    fail_msg: >-
      This machine has run without {{ security_path }}, or has a security file that differs from {{ security_source }}.
      Check its ansible_host. If that and your file are right, run again with: -e konsul_replace_security_files=true
  when: not konsul_replace_security_files | default(false) | bool
