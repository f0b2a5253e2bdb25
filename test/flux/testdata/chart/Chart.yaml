apiVersion: v2
name: server
version: 0.0.0
