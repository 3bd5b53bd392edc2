# Installs, extends and upgrades a hub with its spokes. docs/guides/install-a-federation.md describes it.
# Each run compares the machines with the inventory, so the next one goes on after a failure.

- name: Prepare all machines, and start the agents that do not run
  hosts: konsul
  become: true
  gather_facts: false
  any_errors_fatal: true
  vars_files: [vars.yaml]
  tasks:
    - ansible.builtin.import_tasks: tasks/inspect.yaml
    - ansible.builtin.import_tasks: tasks/configure.yaml
    - ansible.builtin.import_tasks: tasks/plan-restarts.yaml

- name: Restart a server
  hosts: konsul_server_restarts
  serial: 1
  become: true
  gather_facts: false
  any_errors_fatal: true
  vars_files: [vars.yaml]
  tasks:
    - ansible.builtin.import_tasks: tasks/install.yaml
    - ansible.builtin.import_tasks: tasks/wait-for-servers.yaml

    - name: Save a backup before the server's upgrade, and check it with the new release
      ansible.builtin.shell: |
        set -e
        {{ with_token }}
        mkdir -p /var/backups
        umask 077
        file=/var/backups/konsul-before-{{ found.version }}-$(date +%s).snap
        konsul snapshot save $file
        konsul snapshot inspect $file
      when: found.version not in state.Servers.values() | selectattr('Name', '==', inventory_hostname) | map(attribute='Version')

    - name: Hand the leadership to another server
      ansible.builtin.shell: "{{ with_token }} konsul operator raft transfer-leader"
      when: state.Voters | length > 1 and state.Servers[state.Leader].Name == inventory_hostname

    - ansible.builtin.import_tasks: tasks/restart.yaml
    - ansible.builtin.import_tasks: tasks/wait-for-servers.yaml
      vars: { expected_version: "{{ found.version }}" }

- name: Link the datacenters
  hosts: konsul
  become: true
  gather_facts: false
  any_errors_fatal: true
  vars_files: [vars.yaml]
  tasks:
    - ansible.builtin.import_tasks: tasks/write-areas.yaml
      when: is_server

    - name: Reload the agents whose areas or security file have changed
      ansible.builtin.shell: |
        set -e
        stamp=/run/konsul-reloaded
        for file in /etc/konsul.d/areas.hcl {{ security_path }}; do
          if [ $file -nt /run/konsul ] && { [ ! -e $stamp ] || [ $file -nt $stamp ]; }; then
            systemctl reload konsul
            touch $stamp
            echo reloaded
          fi
        done
      register: reload
      changed_when: reload.stdout != ''

    - name: Wait until each datacenter is the primary, or is in sync with it
      ansible.builtin.shell: "{{ with_token }} konsul datacenter list"
      register: datacenters
      until: datacenters.stdout is search('(?m)^' ~ konsul_datacenter ~ ' +\\w+ +(open|level) ')
      retries: 60
      delay: 2
      changed_when: false
      when: inventory_hostname == own_servers[0].name and spokes | length > 0
      tags: areas

    - ansible.builtin.import_tasks: tasks/wait-until-ready.yaml
      when: not found.is_running
      tags: areas

- name: Restart some client agents
  hosts: konsul_client_restarts
  serial: "{{ konsul_batch | default(2) }}"
  become: true
  gather_facts: false
  any_errors_fatal: true
  vars_files: [vars.yaml]
  tasks:
    - ansible.builtin.import_tasks: tasks/install.yaml
    - ansible.builtin.import_tasks: tasks/restart.yaml

    - name: Wait until a server lists the agent with the package's version
      ansible.builtin.shell: "{{ with_token }} konsul members"
      delegate_to: "{{ own_servers[0].name }}"
      register: members
      until: members.stdout is search('(?m)^' ~ inventory_hostname ~ ' +\\S+ +alive +client +' ~ found.version ~ ' ')
      retries: 60
      delay: 2
      changed_when: false
