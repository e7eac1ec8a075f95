# meta/argument_specs.yml describes these variables.
quorumlb_hosts: "{{ groups['quorumlb'] | default([]) }}"
quorumlb_cluster: lb
quorumlb_routed: []
quorumlb_next_hop: []
quorumlb_manifest: ""
quorumlb_manifest_directory: "{{ inventory_dir | default(playbook_dir, true) }}"
quorumlb_apply_options: []
quorumlb_replace: []
quorumlb_upgrade_mode: auto
quorumlb_converge_seconds: 300

quorumlb_node: "{{ inventory_hostname_short | lower }}"
quorumlb_address: "{{ ansible_host if ansible_host is match('[0-9.]+$') else ansible_facts.default_ipv4.address | default('') }}"
quorumlb_unused: []
quorumlb_node_as: ""
quorumlb_witness: false
quorumlb_switch_package: "{{ 'openvswitch3.5' if quorumlb_manager == 'dnf' else 'openvswitch-switch' }}"
quorumlb_bird_package: "{{ 'bird' if quorumlb_manager == 'dnf' else 'bird2' }}"
