# Installs, configures and upgrades the cluster of the group quorumlb: ansible-playbook -i inventory.yml site.yml
- name: Manage the quorumlb cluster
  hosts: quorumlb
  become: true
  roles:
    - quorumlb
