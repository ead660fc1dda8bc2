# Minimal definitions of the custom resources that the chart creates. They have only the fields that the chart uses, so strict
# validation rejects a misspelled field.
apiVersion: apiextensions.k8s.io/v1
kind: CustomResourceDefinition
metadata: { name: certificates.cert-manager.io }
spec:
  group: cert-manager.io
  scope: Namespaced
  names: { kind: Certificate, plural: certificates }
  versions:
    - name: v1
      served: true
      storage: true
      schema:
        openAPIV3Schema:
          type: object
          properties:
            spec:
              type: object
              required: [secretName, issuerRef]
              properties:
                isCA: { type: boolean }
                commonName: { type: string, maxLength: 64 }
                secretName: &text { type: string }
                duration: *text
                renewBefore: *text
                usages: &texts { type: array, items: *text }
                uris: *texts
                dnsNames: *texts
                ipAddresses: *texts
                privateKey:
                  type: object
                  properties: { algorithm: *text, size: { type: integer }, encoding: *text, rotationPolicy: *text }
                issuerRef:
                  type: object
                  required: [name]
                  properties: { name: *text, kind: *text, group: *text }
---
apiVersion: apiextensions.k8s.io/v1
kind: CustomResourceDefinition
metadata: { name: issuers.cert-manager.io }
spec:
  group: cert-manager.io
  scope: Namespaced
  names: { kind: Issuer, plural: issuers }
  versions:
    - name: v1
      served: true
      storage: true
      schema:
        openAPIV3Schema:
          type: object
          properties:
            spec:
              type: object
              properties:
                selfSigned: { type: object }
                ca: { type: object, properties: { secretName: { type: string } } }
---
apiVersion: apiextensions.k8s.io/v1
kind: CustomResourceDefinition
metadata: { name: servicemonitors.monitoring.coreos.com }
spec:
  group: monitoring.coreos.com
  scope: Namespaced
  names: { kind: ServiceMonitor, plural: servicemonitors }
  versions:
    - name: v1
      served: true
      storage: true
      schema:
        openAPIV3Schema:
          type: object
          properties:
            spec:
              type: object
              required: [selector, endpoints]
              properties:
                selector:
                  type: object
                  properties:
                    matchLabels: { type: object, additionalProperties: &text { type: string } }
                endpoints:
                  type: array
                  items:
                    type: object
                    properties:
                      port: *text
                      path: *text
                      interval: *text
                      scheme: *text
                      tlsConfig:
                        type: object
                        properties:
                          serverName: *text
                          ca:
                            type: object
                            properties:
                              secret: &secret { type: object, required: [key], properties: { name: *text, key: *text } }
                      authorization:
                        type: object
                        properties: { type: *text, credentials: *secret }
                      relabelings:
                        type: array
                        items:
                          type: object
                          properties:
                            action: *text
                            targetLabel: *text
                            replacement: *text
                            sourceLabels: { type: array, items: *text }
