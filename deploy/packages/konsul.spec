# tools/downloads/system-packages.mjs defines the macros that begin with konsul_.

# The executable must stay as it is in the other downloads, so nothing strips it.
%global __os_install_post %{nil}
%global debug_package %{nil}
%global _build_id_links none
# The formats that older systems read, whatever the defaults of this rpmbuild are.
%global _rpmformat 4
%global _binary_payload w6.gzdio
%global _binary_filedigest_algorithm 8

Name: konsul
Version: %{konsul_version}
Release: 1
Summary: Consul-compatible service discovery, key-value store and federation
License: Apache-2.0
%{?konsul_url:URL: %{konsul_url}}
# rpmbuild reads the needed versions of glibc, libstdc++ and libatomic from the executable.
AutoProv: no
# From version 4.19 on, rpmbuild makes a package require the owners of its files.
Provides: user(konsul) group(konsul)
# rpmbuild also makes a package with a configuration file require this, and dnf refuses it otherwise.
Provides: config(konsul) = %{version}-%{release}
Requires(pre): /usr/sbin/groupadd /usr/sbin/useradd
Requires(post): coreutils sed
# For `systemctl reload`.
Requires: coreutils grep

%description
The agent, its commands and its web interface, as one executable that contains
Node.js. Installing the package starts no agent, and upgrading it restarts none.

%install
cp -a "%{konsul_tree}/." "%{buildroot}"

%pre
getent group konsul >/dev/null || groupadd --system konsul
getent passwd konsul >/dev/null ||
  useradd --system --gid konsul --home-dir /var/lib/konsul --shell /usr/sbin/nologin konsul

%post
# The argument counts the installed versions, so it is above 1 for an upgrade.
# Folders that an operator has made keep their owners and modes.
[ -d /etc/konsul ] || install -d -g konsul -m 0750 /etc/konsul
[ -d /var/backups/konsul ] || install -d -o konsul -g konsul -m 0750 /var/backups/konsul
# The package does not own this file, so that no upgrade changes an agent's address or datacenter.
[ "$1" -gt 1 ] || [ -e /etc/konsul.d/konsul.hcl ] ||
  install -g konsul -m 0640 /usr/share/konsul/konsul.hcl /etc/konsul.d/konsul.hcl
# The agent is neither started nor restarted: its role is unknown, and servers must restart in turn.
if [ -d /run/systemd/system ]; then systemctl daemon-reload || true; fi
if [ "$1" -gt 1 ]; then
  # Report a configuration that this release refuses, before a reboot does. konsul.env is no shell
  # script, and this is its only variable that validation reads.
  insecure=$(sed -n 's/^[[:space:]]*KONSUL_INSECURE[[:space:]]*=//p' /etc/konsul.d/konsul.env 2>/dev/null |
    tail -n 1 | tr -d "\"'[:space:]")
  KONSUL_INSECURE=$insecure /usr/bin/konsul validate -quiet /etc/konsul.d ||
    echo 'konsul: this release refuses /etc/konsul.d. Correct it before the agent or the machine restarts.' >&2
fi

%preun
# The argument counts the versions that remain, so it is 0 only for a removal.
if [ "$1" -eq 0 ] && [ -d /run/systemd/system ]; then
  systemctl disable --now konsul.service || true
fi

%postun
if [ "$1" -eq 0 ] && [ -d /run/systemd/system ]; then systemctl daemon-reload || true; fi

%files
/usr/bin/konsul
/usr/bin/konsulctl
/usr/share/konsul
/usr/lib/systemd/system/konsul.service
%dir /usr/share/licenses/konsul
%license /usr/share/licenses/konsul/LICENSES
# The configuration may hold keys and tokens.
%dir %attr(0750, root, konsul) /etc/konsul.d
# Without this line, rpm would delete the file at an upgrade from a release that owns it.
%ghost %config(noreplace) %attr(0640, root, konsul) /etc/konsul.d/konsul.hcl
