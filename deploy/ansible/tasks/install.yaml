- name: Install the .deb
  ansible.builtin.apt:
    deb: "{{ package_path }}"
  when: is_deb and not found.is_installed

- name: Install the .rpm
  ansible.builtin.dnf:
    name: "{{ package_path }}"
    # The packages have no signature.
    disable_gpg_check: true
  when: not is_deb and not found.is_installed
