quorumlb_manager: "{{ 'dnf' if ansible_facts.os_family == 'RedHat' else 'apt' }}"
quorumlb_packages:
  apt: ["quorumlb-node={{ quorumlb_version }}", "quorumlb-lbctl={{ quorumlb_version }}"]
  dnf: ["quorumlb-node-{{ quorumlb_version }}-1", "quorumlb-lbctl-{{ quorumlb_version }}-1"]
# RHEL has one package per version of Open vSwitch, and they conflict. So an installed one stays.
quorumlb_needs_switch: "{{ not quorumlb_host.configured and not quorumlb_host.witness
  and ansible_facts.packages | select('match', 'openvswitch(-switch|[0-9.]*)$') | list | length == 0 }}"
quorumlb_needs_bird: "{{ not quorumlb_host.configured and quorumlb_host.routed
  and ansible_facts.packages | select('match', 'bird[23]?$') | list | length == 0 }}"
# True if node.yaml is valid. It may already have the line that the upgrade needs, which versions before 1.4.0 reject.
quorumlb_configured: >-
  {{ quorumlb_check.rc | default(1) == 0 or (quorumlb_check.stderr_lines | default([]))[1:] | map('trim') | list
  == ["peers: must be a section of 'name: value' fields, but is 'plaintext'"] }}
# The oldest release, as MAJOR.MINOR, that may run beside this one.
quorumlb_previous_release: "1.3"
# The host that has, or will get, the cluster's CA.
quorumlb_first: "{{ quorumlb_hosts | first }}"
# The settings and state of this run's hosts, in the order of quorumlb_hosts. They exist after tasks/inspect.yml.
quorumlb_nodes: "{{ quorumlb_hosts | select('in', ansible_play_batch) | map('extract', hostvars, 'quorumlb_host') | list }}"
# Marks a maintenance that this role has begun, and so may end.
quorumlb_maintenance_reason: upgrade by Ansible
# lbctl addresses the host's own node, whatever context the user has.
quorumlb_lbctl: [lbctl, --endpoints, "unix:/run/quorumlb/api.sock"]
