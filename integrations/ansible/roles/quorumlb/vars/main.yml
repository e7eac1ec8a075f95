quorumlb_packages:
  - quorumlb-node={{ quorumlb_version }}
  - quorumlb-lbctl={{ quorumlb_version }}
# The oldest release, as MAJOR.MINOR, that may run beside this one.
quorumlb_previous_release: "1.0"
# The host that has, or will get, the cluster's CA.
quorumlb_first: "{{ quorumlb_hosts | first }}"
# The settings and state of this run's hosts, in the order of quorumlb_hosts. They exist after tasks/inspect.yml.
quorumlb_nodes: "{{ quorumlb_hosts | select('in', ansible_play_batch) | map('extract', hostvars, 'quorumlb_host') | list }}"
# Marks a maintenance that this role has begun, and so may end.
quorumlb_maintenance_reason: upgrade by Ansible
# lbctl addresses the host's own node, whatever context the user has.
quorumlb_lbctl: [lbctl, --endpoints, "unix:/run/quorumlb/api.sock"]
