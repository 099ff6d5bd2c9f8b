# Writes the properties files from the host_vars of `migrator migration export --format ansible`.
- hosts: all
  gather_facts: false
  tasks:
    - name: Write the Kafka properties files
      ansible.builtin.copy:
        dest: "{{ item.path }}"
        content: "{{ item.file_parts | join }}"
      loop: "{{ kafka_nodes }}"
      loop_control:
        label: "{{ item.role }} {{ item.id }}"
