# The configuration of an agent under systemd. As it is, it starts a client that joins nobody.
datacenter = "dc1"
data_dir   = "/var/lib/konsul"

# The address for gossip and servers: that of the interface with the default route.
bind_addr = "{{ GetPrivateIP }}"

# On the three servers:
# server           = true
# bootstrap_expect = 3

# The addresses or names of the servers:
# retry_join = ["10.0.0.1", "10.0.0.2", "10.0.0.3"]

# The file for this role from `konsul secure init`, with the group konsul and the mode 0640. A server
# needs konsul-dc1-server.json. Keep it outside /etc/konsul.d, where every JSON file counts as configuration.
# security_file = "/etc/konsul/konsul-dc1-client.json"
