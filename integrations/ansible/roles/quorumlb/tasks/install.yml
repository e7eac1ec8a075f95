- name: Add the apt repository
  ansible.builtin.import_tasks: repository-apt.yml
  when: quorumlb_manager == 'apt'

- name: Add the dnf repository
  ansible.builtin.import_tasks: repository-dnf.yml
  when: quorumlb_manager == 'dnf'

# A missing version fails here, before any node leaves traffic.
- name: Check that the version can be installed
  ansible.builtin.package:
    name: "{{ quorumlb_packages[quorumlb_manager] }}"
    use: "{{ quorumlb_manager }}"
  check_mode: true
  changed_when: false
  when:
    - quorumlb_host.outdated
    - not ansible_check_mode

- name: Install the packages on a new host
  ansible.builtin.import_tasks: packages.yml
  vars:
    quorumlb_install:
      node: "{{ quorumlb_host }}"
      also: "{{ ([quorumlb_switch_package] if quorumlb_needs_switch else []) + ([quorumlb_bird_package] if quorumlb_needs_bird else []) }}"
  when:
    - not quorumlb_host.configured
    - not ansible_check_mode

- name: Start a configured node
  ansible.builtin.systemd:
    name: "{{ item }}"
    state: started
    enabled: true
  loop: [quorumlb-network, quorumlb-node]
  when: quorumlb_host.configured
