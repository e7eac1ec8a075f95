- name: Install the repository's key
  ansible.builtin.copy:
    src: "{{ quorumlb_repository_key }}"
    dest: /etc/apt/keyrings/quorumlb.asc
    mode: "0644"

- name: Add the repository
  ansible.builtin.copy:
    content: |
      Types: deb
      URIs: {{ quorumlb_repository }}
      Suites: stable
      Components: main
      Signed-By: /etc/apt/keyrings/quorumlb.asc
    dest: /etc/apt/sources.list.d/quorumlb.sources
    mode: "0644"

# Otherwise 'apt upgrade' would restart all nodes at once, without maintenance.
- name: Pin the version
  ansible.builtin.copy:
    content: |
      Package: quorumlb-node quorumlb-lbctl
      Pin: version {{ quorumlb_version }}
      Pin-Priority: 990

      Package: quorumlb-node quorumlb-lbctl
      Pin: version *
      Pin-Priority: -1
    dest: /etc/apt/preferences.d/quorumlb
    mode: "0644"

- name: Prepare a change of the packages
  when:
    - quorumlb_host.outdated
    - not ansible_check_mode
  block:
    - name: Update the package lists
      ansible.builtin.apt:
        update_cache: true
      changed_when: false

    # A missing version fails here, before any node leaves traffic.
    - name: Check that apt can install the version
      ansible.builtin.apt:
        name: "{{ quorumlb_packages }}"
        install_recommends: false
      check_mode: true
      changed_when: false

- name: Install the packages on a new host
  ansible.builtin.apt:
    name: "{{ quorumlb_packages + ([] if quorumlb_host.witness else ['openvswitch-switch']) }}"
    install_recommends: false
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
