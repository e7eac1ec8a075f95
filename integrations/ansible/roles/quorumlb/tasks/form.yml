# Configures the hosts that have no node yet. 'lbnode init' prints a join command while the cluster's first hosts are missing.
- name: Report the new nodes
  ansible.builtin.debug:
    msg: "would install and join {{ quorumlb_nodes | rejectattr('configured') | map(attribute='host') | join(', ') }}"
  changed_when: true
  when: ansible_check_mode

- name: Configure the new nodes
  vars:
    quorumlb_forwarders: "{{ quorumlb_nodes | rejectattr('witness') | list }}"
    quorumlb_witnesses: "{{ quorumlb_nodes | selectattr('witness') | list }}"
    quorumlb_is_new: "{{ quorumlb_nodes[0].host == quorumlb_first and not quorumlb_nodes[0].configured }}"
    quorumlb_addresses: "{{ quorumlb_forwarders | map(attribute='unused') | flatten }}"
    quorumlb_init_options:
      --cluster: "{{ [quorumlb_cluster] }}"
      --nodes: "{{ quorumlb_forwarders | map(attribute='id') | zip(quorumlb_forwarders | map(attribute='address')) | map('join', '=') | list }}"
      --witness: "{{ quorumlb_witnesses | map(attribute='id') | zip(quorumlb_witnesses | map(attribute='address')) | map('join', '=') | list }}"
      --unused: "{{ quorumlb_addresses | reject('search', ':') | list + quorumlb_addresses | select('search', ':') | list }}"
      --routed: "{{ [quorumlb_routed] | flatten }}"
      --next-hop: "{{ [] if quorumlb_routed else [quorumlb_next_hop] | flatten }}"
    quorumlb_given: "{{ quorumlb_init_options | dict2items | selectattr('value') | list if quorumlb_is_new else [] }}"
  when: not ansible_check_mode
  block:
    - name: Check that a new cluster has all its hosts
      ansible.builtin.assert:
        quiet: true
        that:
          - quorumlb_nodes | length == quorumlb_hosts | length
          - quorumlb_witnesses | length <= 1
          - quorumlb_forwarders | rejectattr('routed') | rejectattr('unused') | list | length == 0
        fail_msg: >-
          A new cluster needs all of {{ quorumlb_hosts | join(', ') }} in one run, without --limit or serial.
          At most one is a witness, and each of the others needs quorumlb_unused, or in different subnets quorumlb_routed.
      when: quorumlb_is_new

    - name: Start the first node, or get a new token
      ansible.builtin.include_tasks: run.yml
      vars:
        quorumlb_run:
          title: lbnode init
          host: "{{ quorumlb_first }}"
          argv: "{{ ['lbnode', 'init'] + quorumlb_given | map(attribute='key')
            | zip(quorumlb_given | map(attribute='value') | map('join', ',')) | flatten
            + (quorumlb_nodes[0].bgp if quorumlb_is_new and quorumlb_nodes[0].routed else []) }}"

    - name: Remember whether the cluster still waits for its first hosts
      ansible.builtin.set_fact:
        quorumlb_invitation: "{{ quorumlb_result.stdout }}"
      no_log: true

    - name: Join one host at a time
      ansible.builtin.include_tasks: join.yml
      loop: "{{ quorumlb_nodes | rejectattr('configured') | rejectattr('host', 'equalto', quorumlb_first) | list }}"
      loop_control:
        loop_var: quorumlb_target
        label: "{{ quorumlb_target.host }}"
