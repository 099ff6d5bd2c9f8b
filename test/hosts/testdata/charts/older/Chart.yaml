apiVersion: v2
name: older
version: 1.0.0
