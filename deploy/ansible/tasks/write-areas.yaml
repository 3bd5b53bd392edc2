- name: Write the areas
  ansible.builtin.template:
    src: areas.hcl.j2
    dest: /etc/konsul.d/areas.hcl
    group: konsul
    mode: "0640"
    # A file that the installed release refuses would stop the agent at its next start.
    # The main validation has checked the security settings, with konsul.env.
    validate: >-
      sh -ec 'copy=$(mktemp -d); trap "rm -r $copy" EXIT; cp -RL /etc/konsul.d/. $copy; cp $0 $copy/areas.hcl;
      KONSUL_INSECURE=true konsul validate -quiet $copy' %s
  tags: areas
