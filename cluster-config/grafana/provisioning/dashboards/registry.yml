# Mount this file in /etc/grafana/provisioning/dashboards, and ../../*.json in /var/lib/grafana/dashboards.
apiVersion: 1

providers:
  - name: registry
    type: file
    disableDeletion: true
    allowUiUpdates: false
    options:
      path: /var/lib/grafana/dashboards
