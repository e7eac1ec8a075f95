# The manifest goes to standard input, so that its secrets stay in no file on the host.
- name: Apply the manifest, or preview it in check mode
  ansible.builtin.include_tasks: run.yml
  vars:
    quorumlb_run:
      title: lbctl apply
      host: "{{ quorumlb_nodes | selectattr('configured') | map(attribute='host') | first | default(quorumlb_first) }}"
      argv: "{{ quorumlb_lbctl + ['apply', '--file', '-', '--output', 'json'] + quorumlb_apply_options
        + (['--dry-run'] if ansible_check_mode else ['--wait', 'installed']) }}"
      stdin: "{{ (quorumlb_manifest if quorumlb_manifest is string else quorumlb_manifest | to_json) | string }}"
      changes: changes

- name: Show the manifest's changes and warnings
  ansible.builtin.debug:
    msg: "{{ quorumlb_result.stdout | from_json | dict2items | selectattr('key', 'in', ['changes', 'warnings']) | items2dict }}"
