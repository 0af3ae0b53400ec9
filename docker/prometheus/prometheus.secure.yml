# Scrapes the three nodes of docker-compose.secure.yml with a token that has the role `read`. Every series gets the
# label `node` with the node's id.
global:
  scrape_interval: 5s
  evaluation_interval: 5s

rule_files: [rules.yml]

scrape_configs:
  - job_name: raftly
    scheme: https
    tls_config: { ca_file: /tls/ca.crt }
    authorization: { credentials_file: /tls/read.token }
    static_configs:
      - targets: ["node1:8001"]
        labels: { node: node1 }
      - targets: ["node2:8002"]
        labels: { node: node2 }
      - targets: ["node3:8003"]
        labels: { node: node3 }
