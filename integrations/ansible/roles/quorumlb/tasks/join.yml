# Joins quorumlb_target with the token of 'lbnode init', or else adds it to the running cluster first.
- name: Join {{ quorumlb_target.host }}
  vars:
    quorumlb_pattern: lbnode join (\S+/\S+)
    quorumlb_invited: "{{ quorumlb_invitation is search(quorumlb_pattern) }}"
    quorumlb_replaces: "{{ quorumlb_target.host in quorumlb_replace }}"
  block:
    - name: Add the node to the running cluster
      ansible.builtin.include_tasks: run.yml
      vars:
        quorumlb_run:
          title: lbctl node {{ 'replace' if quorumlb_replaces else 'add' }} {{ quorumlb_target.id }}
          host: "{{ quorumlb_first }}"
          argv: "{{ quorumlb_lbctl + ['node', 'replace' if quorumlb_replaces else 'add', quorumlb_target.id, '--address', quorumlb_target.address]
            + ['--ca', '/etc/quorumlb/ca', '--timeout', '1m'] + (['--witness'] if quorumlb_target.witness and not quorumlb_replaces else []) }}"
          hint: If the cluster has this node already, and its host was reinstalled, list the host in quorumlb_replace.
      when: not quorumlb_invited

    - name: Remember the token
      ansible.builtin.set_fact:
        quorumlb_token: "{{ (quorumlb_invitation if quorumlb_invited else quorumlb_result.stderr) | regex_findall(quorumlb_pattern) | first }}"
      no_log: true

    - name: Start the node
      ansible.builtin.include_tasks: run.yml
      vars:
        quorumlb_run:
          title: lbnode join
          host: "{{ quorumlb_target.host }}"
          argv: "{{ ['lbnode', 'join', quorumlb_token] + (['--unused', quorumlb_target.unused | join(',')] if quorumlb_target.unused else [])
            + (quorumlb_target.bgp if quorumlb_target.routed else []) }}"
