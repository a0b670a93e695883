apiVersion: v2
name: ovn-ic-tools
description: The controller and the monitor of ovn-ic-tools, for OVN Interconnection
type: application
version: 0.1.0
appVersion: 0.1.0
keywords: [ovn, ovn-ic, interconnection]
