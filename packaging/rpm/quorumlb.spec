# Built by ../build-rpms, which defines the macros that this file does not. It uses none of a distribution's, because the
# build host is Debian.

# Install the files as built: the CDS archives require the jars' exact sizes and mtimes.
%global __os_install_post %{nil}
%global debug_package %{nil}
%global _build_id_links none
# The same commit gives the same bytes.
%global _buildhost reproducible
%global use_source_date_epoch_as_buildtime 1
%global clamp_mtime_to_source_date_epoch 1
# SHA-256, which a host in FIPS mode requires.
%global _binary_filedigest_algorithm 8

%global node_units quorumlb-network.service quorumlb-node.service quorumlb-watchdog.service

Name: quorumlb
Version: %{package_version}
Release: 1
Summary: Clustered L4 load balancer for Open vSwitch
License: Apache-2.0 AND GPL-2.0-only WITH Classpath-exception-2.0 AND MIT
Packager: %{maintainer}

%description
A highly available layer 4 load balancer.

%package node
Summary: Node of a clustered L4 load balancer for Open vSwitch
# The bundled runtime must not provide libjvm to other packages. check-glibc covers what it needs.
AutoReqProv: no
# Open vSwitch is not listed: a witness needs none, and RHEL's openvswitchN.N packages provide no common name.
Requires: glibc >= %{glibc_version}, bash, nftables
Requires(post,preun,postun): systemd
Recommends: quorumlb-lbctl

%description node
Three or more nodes balance traffic over pools of servers. Every node
health-checks the servers, a majority decides which of them take traffic, and
each node installs the same table in its own switch.

This package contains the node controller and its Java runtime. Every node
except a witness needs Open vSwitch. BIRD is needed only to announce addresses
by BGP.

%package lbctl
Summary: Command-line client for the quorumlb load balancer
AutoReqProv: no
Requires: glibc >= %{glibc_version}, /bin/sh

%description lbctl
lbctl inspects and configures a quorumlb cluster through any of its nodes.
It needs no local node and includes its own Java runtime.

%package kubernetes
Summary: Kubernetes controller for the quorumlb load balancer
AutoReqProv: no
Requires: glibc >= %{glibc_version}
Requires(post,preun,postun): systemd

%description kubernetes
lbkube serves Kubernetes Services of type LoadBalancer with a quorumlb
cluster. It runs on any host that reaches the APIs of both, and includes its
own Java runtime.

%install
mkdir -p %{buildroot}/usr
for package in quorumlb-node quorumlb-lbctl quorumlb-kubernetes; do
  cp -a "%{stage}/$package/." %{buildroot}/usr/
  install -D -m 0644 -t %{buildroot}/usr/share/licenses/$package "%{checkout}/LICENSE"
  # A package owns its files, and the directories that have its name.
  (cd "%{stage}/$package" && find . -name $package -printf '/usr/%%P\n' -prune \
    -o -path '*/man/man?/*' -printf '/usr/%%P.gz\n' -o ! -type d -printf '/usr/%%P\n') > $package.files
  echo "%%license /usr/share/licenses/$package" >> $package.files
done
gzip -9n %{buildroot}/usr/share/man/man?/*
install -D -m 0644 "%{checkout}/packaging/debian/quorumlb-node.default" %{buildroot}/etc/default/quorumlb-node

%pre node
%(cat "%{checkout}/packaging/debian/quorumlb-node.preinst")

%pre lbctl
%(cat "%{checkout}/packaging/debian/quorumlb-node.preinst")

%post node
systemd-sysusers quorumlb-node.conf
systemd-tmpfiles --create quorumlb-node.conf
# node.yaml belongs to the operator after the first installation.
if [ ! -e /etc/quorumlb/node.yaml ]; then
  mkdir -p /etc/quorumlb
  cp /usr/share/quorumlb-node/node.yaml /etc/quorumlb/node.yaml
  echo "quorumlb-node: run 'lbnode init' on the first host or 'lbnode join' on the others, or configure /etc/quorumlb/node.yaml"
fi
[ "$1" -gt 1 ] || systemctl --quiet enable %{node_units} || :
systemctl --quiet is-active NetworkManager.service 2> /dev/null && nmcli general reload conf || :

%preun node
if [ "$1" -eq 0 ]; then
  systemctl --quiet disable --now %{node_units} || :
  if grep -qs '^table netdev quorumlb_' /etc/sysconfig/nftables.conf; then
    echo "quorumlb-node: delete the quorumlb tables from /etc/sysconfig/nftables.conf, or the host boots without its firewall" >&2
  fi
fi

%postun node
[ ! -d /run/systemd/system ] || systemctl daemon-reload || :

%posttrans node
# Until now, the previous version's jars were on the class path too.
[ ! -d /run/systemd/system ] || systemctl try-restart %{node_units} || :

%post kubernetes
systemd-sysusers quorumlb-kubernetes.conf
systemd-tmpfiles --create quorumlb-kubernetes.conf
[ "$1" -gt 1 ] || systemctl --quiet enable quorumlb-kubernetes.service || :

%preun kubernetes
[ "$1" -gt 0 ] || systemctl --quiet disable --now quorumlb-kubernetes.service || :

%postun kubernetes
[ ! -d /run/systemd/system ] || systemctl daemon-reload || :

%posttrans kubernetes
[ ! -d /run/systemd/system ] || systemctl try-restart quorumlb-kubernetes.service || :

%files node -f quorumlb-node.files
%config(noreplace) /etc/default/quorumlb-node

%files lbctl -f quorumlb-lbctl.files

%files kubernetes -f quorumlb-kubernetes.files

%changelog
* %{commit_date} %{maintainer} - %{package_version}-1
- See the upgrade notes in the manual.
