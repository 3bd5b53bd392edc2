# Finds the agents that run with another release or configuration, and orders them as docs/guides/upgrade.md says.
- name: Note whether the agent needs a restart
  ansible.builtin.set_fact:
    is_due: "{{ found.is_running and not (found.is_installed and found.runs_installed and validation.stdout == '') }}"

# A server that has not come back in an earlier run must stop this one, too.
- ansible.builtin.import_tasks: wait-until-ready.yaml
  when:
    - is_server and not is_due
    - ansible_play_hosts | map('extract', hostvars, 'is_due') is any

- when: is_server and is_due
  block:
    - ansible.builtin.import_tasks: wait-for-servers.yaml

    - name: Find the primary
      ansible.builtin.shell: "{{ with_token }} konsul datacenter list"
      register: datacenters
      changed_when: false

    - name: Note the turn of the server
      ansible.builtin.set_fact:
        is_secondary: "{{ datacenters.stdout is not search('(?m)^' ~ konsul_datacenter ~ ' +primary ') }}"
        is_leader: "{{ state.Servers[state.Leader].Name == inventory_hostname }}"

- name: Order the restarts
  ansible.builtin.add_host:
    name: "{{ item }}"
    groups: "konsul_{{ hostvars[item].konsul_role }}_restarts"
  vars:
    due: "{{ ansible_play_hosts | map('extract', hostvars) | selectattr('is_due') }}"
    due_servers: "{{ due | selectattr('konsul_role', '==', 'server') | sort(attribute='is_secondary,konsul_datacenter,is_leader') }}"
  loop: "{{ (due_servers + due | selectattr('konsul_role', '==', 'client')) | map(attribute='inventory_hostname') }}"
  changed_when: false
