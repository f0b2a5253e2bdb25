apiVersion: v2
name: postgresql
version: 16.4.0
