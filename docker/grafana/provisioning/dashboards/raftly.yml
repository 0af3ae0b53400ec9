apiVersion: 1
providers:
  - name: raftly
    type: file
    disableDeletion: true
    # To keep changes that you have made in the browser, export the dashboard to docker/grafana/dashboards/.
    allowUiUpdates: false
    updateIntervalSeconds: 30
    options:
      path: /etc/grafana/dashboards
