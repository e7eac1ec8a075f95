- name: Install the repository's key
  ansible.builtin.copy:
    src: "{{ quorumlb_repository_key }}"
    dest: /etc/pki/rpm-gpg/quorumlb.asc
    mode: "0644"

# Without includepkgs, 'dnf upgrade' would restart all nodes at once, without maintenance.
- name: Add the repository, and pin the version
  ansible.builtin.copy:
    content: |
      [quorumlb]
      name=quorumlb
      baseurl={{ quorumlb_repository | regex_replace('/apt/?$', '/rpm') }}
      gpgcheck=1
      repo_gpgcheck=1
      gpgkey=file:///etc/pki/rpm-gpg/quorumlb.asc
      includepkgs={{ quorumlb_packages.dnf | join(',') }},quorumlb-kubernetes
    dest: /etc/yum.repos.d/quorumlb.repo
    mode: "0644"

# Unlike the module, this also trusts the key for the repository's index.
- name: Update the package list
  ansible.builtin.command: dnf --assumeyes --repo quorumlb --refresh makecache
  changed_when: false
  when:
    - quorumlb_host.outdated
    - not ansible_check_mode

# RHEL's own repository needs a subscription, so the operator enables it.
- name: Add the repository of Open vSwitch on a rebuild
  ansible.builtin.dnf:
    name: centos-release-nfv-openvswitch
  when:
    - quorumlb_needs_switch
    - ansible_facts.distribution in ['AlmaLinux', 'CentOS', 'Rocky']
    - not ansible_check_mode

- name: Add the repository of BIRD on a rebuild
  ansible.builtin.dnf:
    name: epel-release
  when:
    - quorumlb_needs_bird
    - ansible_facts.distribution in ['AlmaLinux', 'CentOS', 'Rocky']
    - not ansible_check_mode
