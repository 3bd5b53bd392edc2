# The configuration of an agent under systemd. As it is, it starts a client that joins nobody.
data_dir = "/var/lib/konsul"

# The file for this role from `konsul secure init`, with the group konsul and the mode 0640. It also names
# the datacenter. Keep it outside /etc/konsul.d, where every JSON file counts as configuration.
# security_file = "/etc/konsul/konsul-dc1-client.json"

# On the three servers, which need konsul-dc1-server.json:
# server           = true
# bootstrap_expect = 3

# The addresses or names of the servers:
# retry_join = ["10.0.0.1", "10.0.0.2", "10.0.0.3"]

# The address for gossip and servers, unless this machine has exactly one private address:
# bind_addr = "10.0.0.11"
