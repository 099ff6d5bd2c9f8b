apiVersion: v2
name: kafka
version: 1.0.0
