- name: Wait until autopilot reports all servers of the datacenter as healthy
  ansible.builtin.shell: "{{ with_token }} konsul operator autopilot state -format=json"
  register: autopilot
  vars:
    report: "{{ autopilot.stdout | from_json }}"
    own: "{{ report.Servers.values() | selectattr('Name', '==', inventory_hostname) }}"
  until:
    - autopilot.rc == 0
    - report.Healthy and own | length == 1
    - report.FailureTolerance > 0 or own_servers | length < 3
    - expected_version is undefined or own[0].Version == expected_version
  retries: 150
  delay: 2
  changed_when: false
