- name: Wait for the cluster to converge, on {{ quorumlb_target.host }}
  ansible.builtin.command:
    argv: "{{ quorumlb_lbctl + ['cluster', 'status'] }}"
  delegate_to: "{{ quorumlb_target.host }}"
  register: quorumlb_status
  until: quorumlb_status.rc == 0
  retries: "{{ (quorumlb_converge_seconds | int / 2) | round(method='ceil') | int }}"
  delay: 2
  changed_when: false
