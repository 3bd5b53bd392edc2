- name: Wait until the agent is ready
  ansible.builtin.uri:
    url: http://127.0.0.1:8500/v1/status/ready
    use_proxy: false
  register: readiness
  until: readiness.status == 200
  retries: 150
  delay: 2
