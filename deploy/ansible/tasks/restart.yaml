- name: Restart the agent
  ansible.builtin.systemd_service: { name: konsul, state: restarted }

- ansible.builtin.import_tasks: wait-until-ready.yaml
