# After a failure on any host, no further step runs on any other.
- name: Manage the cluster
  any_errors_fatal: true
  block:
    - name: Inspect the host
      ansible.builtin.import_tasks: inspect.yml

    - name: Install the packages
      ansible.builtin.import_tasks: install.yml

    # One host runs each of these, and delegates the commands. So they never run on two nodes at once.
    - name: Upgrade one node at a time
      ansible.builtin.include_tasks: upgrade.yml
      loop: "{{ quorumlb_nodes | selectattr('configured') | list }}"
      loop_control:
        loop_var: quorumlb_target
        label: "{{ quorumlb_target.host }}"
      when: inventory_hostname == ansible_play_batch[0]

    - name: Form the cluster, or add hosts to it
      ansible.builtin.include_tasks: form.yml
      when:
        - inventory_hostname == ansible_play_batch[0]
        - quorumlb_nodes | rejectattr('configured') | list | length > 0

    - name: Apply the manifest
      ansible.builtin.include_tasks: apply.yml
      when:
        - inventory_hostname == ansible_play_batch[0]
        - quorumlb_manifest | length > 0
        # A cluster that does not exist yet cannot preview it.
        - not ansible_check_mode or quorumlb_nodes | selectattr('configured') | list | length > 0
