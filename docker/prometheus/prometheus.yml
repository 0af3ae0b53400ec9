# Scrapes the three nodes of docker-compose.yml. Every series gets the label `node` with the node's id.
global:
  scrape_interval: 5s
  evaluation_interval: 5s

rule_files: [rules.yml]

scrape_configs:
  - job_name: raftly
    static_configs:
      - targets: ["node1:8001"]
        labels: { node: node1 }
      - targets: ["node2:8002"]
        labels: { node: node2 }
      - targets: ["node3:8003"]
        labels: { node: node3 }
