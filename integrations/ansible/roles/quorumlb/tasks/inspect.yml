- name: Check the host's place in the inventory
  ansible.builtin.assert:
    quiet: true
    that:
      - inventory_hostname in quorumlb_hosts
      - inventory_hostname != quorumlb_first or not quorumlb_witness | bool
    fail_msg: >-
      quorumlb_hosts, by default the group quorumlb, is {{ quorumlb_hosts }}.
      It must contain {{ inventory_hostname }}, and must not begin with the witness.

- name: Read the installed versions
  ansible.builtin.package_facts:
    manager: "{{ 'rpm' if quorumlb_manager == 'dnf' else 'apt' }}"

- name: Compare the installed version with the desired one
  vars:
    quorumlb_installed: "{{ ansible_facts.packages['quorumlb-node'][0].version }}"
    quorumlb_compare:
      apt: [dpkg, --compare-versions, "{{ quorumlb_installed }}", le, "{{ quorumlb_version }}"]
      dnf: [rpm, --eval, "%{lua: assert(rpm.vercmp('{{ quorumlb_installed }}', '{{ quorumlb_version }}') <= 0)}"]
  ansible.builtin.command:
    argv: "{{ quorumlb_compare[quorumlb_manager] }}"
  when: "'quorumlb-node' in ansible_facts.packages"
  register: quorumlb_comparison
  check_mode: false
  changed_when: false
  failed_when: false

- name: Reject a downgrade
  ansible.builtin.assert:
    quiet: true
    that: quorumlb_comparison.rc | default(0) == 0
    fail_msg: >-
      quorumlb_version is {{ quorumlb_version }}, but this host has {{ ansible_facts.packages['quorumlb-node'][0].version | default('') }}.
      The role does not downgrade; raise quorumlb_version, or downgrade by hand as the upgrade page describes.

- name: Check the node's configuration
  ansible.builtin.command: lbnode --check /etc/quorumlb/node.yaml
  when: "'quorumlb-node' in ansible_facts.packages"
  register: quorumlb_check
  check_mode: false
  changed_when: false
  failed_when: false

- name: Look for the node's Raft log
  ansible.builtin.stat:
    path: /var/lib/quorumlb/raft
  register: quorumlb_log

- name: Reject a rolling upgrade from before the previous release
  vars:
    quorumlb_installed: "{{ ansible_facts.packages['quorumlb-node'][0].version }}"
  ansible.builtin.assert:
    quiet: true
    that: quorumlb_installed.split('.')[:2] | join('.') is version(quorumlb_previous_release, '>=')
    fail_msg: >-
      This host has {{ quorumlb_installed }}, which cannot run beside {{ quorumlb_version }}.
      Upgrade to {{ quorumlb_previous_release }} with that release's role first, or stop all controllers as the upgrade page describes.
  when:
    - "'quorumlb-node' in ansible_facts.packages"
    - quorumlb_log.stat.exists
    - quorumlb_installed != quorumlb_version

- name: Reject a node whose configuration has become invalid
  ansible.builtin.assert:
    quiet: true
    that: quorumlb_check is skipped or quorumlb_configured or not quorumlb_log.stat.exists
    fail_msg: "{{ quorumlb_check.stderr | default('') }}"

# The packages would stop too, but only after this node has left traffic and other nodes have been upgraded.
- name: Read the node's configuration as ASCII
  ansible.builtin.shell: tr -cd '\11\12\15\40-\176' < /etc/quorumlb/node.yaml
  when: quorumlb_configured
  register: quorumlb_file
  check_mode: false
  changed_when: false

- name: Reject a node that would not start without peers
  vars:
    quorumlb_settings: "{{ quorumlb_file.stdout | from_yaml }}"
  ansible.builtin.assert:
    quiet: true
    that: quorumlb_settings.peers | default('', true) | length > 0 or quorumlb_settings.cluster.nodes[0].address is match('127[.]')
    fail_msg: >-
      /etc/quorumlb/node.yaml has no 'peers' section, so any host that reaches this node can change the cluster,
      and {{ quorumlb_version }} would not start. Enable TLS between the nodes first: see 'Enable TLS on a running cluster' in the manual.
      If you trust every such host, add the line 'peers: plaintext' instead, immediately before you run the playbook again.
      Versions before 1.4.0 do not start with that line, so remove it if you postpone the upgrade, and before a downgrade.
  when:
    - quorumlb_configured
    - (quorumlb_version | string).split('.')[:2] | join('.') is version('1.4', '>=')

- name: Check that a new host has an address
  ansible.builtin.assert:
    quiet: true
    that: quorumlb_configured or quorumlb_address | length > 0
    fail_msg: Set quorumlb_address of {{ inventory_hostname }}; Ansible found no default route, or the host lacks iproute2.

# Role defaults are not in hostvars, so the other hosts read this fact instead.
- name: Record the host's settings and state
  ansible.builtin.set_fact:
    quorumlb_host:
      host: "{{ inventory_hostname }}"
      manager: "{{ quorumlb_manager }}"
      id: "{{ quorumlb_node }}"
      address: "{{ quorumlb_address }}"
      unused: "{{ [quorumlb_unused] | flatten }}"
      witness: "{{ quorumlb_witness | bool }}"
      routed: "{{ quorumlb_routed | length > 0 and not quorumlb_witness | bool }}"
      # The options of 'lbnode init' and 'join' that differ from host to host on a routed network.
      bgp: "{{ (['--next-hop', [quorumlb_next_hop] | flatten | join(',')] if quorumlb_next_hop else [])
        + (['--node-as', quorumlb_node_as | string] if quorumlb_node_as else []) }}"
      configured: "{{ quorumlb_configured }}"
      version: "{{ ansible_facts.packages['quorumlb-node'][0].version | default('') }}"
      outdated: "{{ ['quorumlb-node', 'quorumlb-lbctl'] | select('in', ansible_facts.packages) | map('extract', ansible_facts.packages, [0, 'version'])
        | list != [quorumlb_version | string] * 2 }}"
