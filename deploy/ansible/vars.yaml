# The values that the playbook derives from the inventory. They are no settings.
is_server: "{{ konsul_role == 'server' }}"
is_deb: "{{ konsul_package.endswith('.deb') }}"
package_path: "/var/cache/konsul.{{ 'deb' if is_deb else 'rpm' }}"
security_name: "konsul-{{ konsul_datacenter }}-{{ konsul_role }}.json"
security_source: "{{ inventory_dir }}/{{ security_name }}"
security_path: "/etc/konsul/{{ security_name }}"
own_servers: "{{ konsul_servers | selectattr('datacenter', '==', konsul_datacenter) }}"
hub_servers: "{{ konsul_servers | selectattr('datacenter', '==', konsul_hub) }}"
spokes: "{{ konsul_servers | map(attribute='datacenter') | reject('==', konsul_hub) | unique | sort }}"

# A server reads the token from its own file, so that it is in no output, log or command line.
with_token: >-
  export CONSUL_HTTP_TOKEN="$(sed -n 's/.*"management_token": *"\([^"]*\)".*/\1/p' /etc/konsul/konsul-{{ konsul_datacenter }}-server.json)";

# The last answer to tasks/wait-for-servers.yaml.
state: "{{ autopilot.stdout | from_json }}"
