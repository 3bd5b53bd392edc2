- name: Write the areas
  ansible.builtin.template:
    src: areas.hcl.j2
    dest: /etc/konsul.d/areas.hcl
    group: konsul
    mode: "0640"
  tags: areas
