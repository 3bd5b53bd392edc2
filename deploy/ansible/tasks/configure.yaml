# Writes and validates the files of all agents. A running agent keeps its package until its restart.
- name: Install libatomic, which the validation needs before the package is installed
  ansible.builtin.package:
    name: "{{ 'libatomic1' if is_deb else 'libatomic' }}"
    update_cache: true
  when: not found.has_libatomic

- ansible.builtin.import_tasks: install.yaml
  when: not found.is_running

- name: Copy the security file
  ansible.builtin.copy:
    src: "{{ security_source }}"
    dest: /etc/konsul/
    owner: root
    group: konsul
    mode: "0640"
    directory_mode: "0750"
    backup: true
  diff: false

- name: Write the configuration
  ansible.builtin.template:
    src: node.hcl.j2
    dest: /etc/konsul.d/node.hcl
    group: konsul
    mode: "0640"

# An emptied hub must know its spokes at its first start, or it would begin a second federation.
- ansible.builtin.import_tasks: write-areas.yaml
  vars:
    inspected: "{{ own_servers | map(attribute='name') | map('extract', hostvars) | selectattr('found', 'defined') }}"
  when: is_server and inspected | map(attribute='found.is_running') is not any

- name: Validate the configuration with the package's release
  ansible.builtin.shell: |
    set -e
    root=
    {% if found.is_running and not found.is_installed %}
    root=$(mktemp -d /var/cache/konsul-XXXXXX)
    trap 'rm -r $root' EXIT
    cat {{ package_path }} | {{ 'dpkg-deb --fsys-tarfile - | tar -x' if is_deb else 'rpm2archive - | tar -xz' }} -C $root
    chmod 755 $root
    {% endif %}
    # konsul.env is no shell script, and this is its only variable that validation reads.
    insecure=$(sed -n 's/^[[:space:]]*KONSUL_INSECURE[[:space:]]*=//p' /etc/konsul.d/konsul.env 2>/dev/null | tail -n 1 | tr -dc '[:alnum:]')
    KONSUL_INSECURE=$insecure runuser -u konsul -- $root/usr/bin/konsul validate -quiet /etc/konsul.d
    # systemd creates /run/konsul at each start.
    if [ /etc/konsul.d/node.hcl -nt /run/konsul ]; then echo changed since the start; fi
  args: { chdir: / }
  register: validation
  changed_when: false

- name: Let a unit start that has failed too often
  ansible.builtin.shell: if systemctl is-failed konsul; then systemctl reset-failed konsul; fi
  changed_when: false
  when: not found.is_running

- name: Start the agent, now and at each boot
  ansible.builtin.systemd_service: { name: konsul, enabled: true, state: started }
