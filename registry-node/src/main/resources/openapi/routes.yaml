# The HTTP routes that are not generated from the protobuf schema. This file is merged into /openapi.json.
# See docs/guides/http.md for examples.
paths:
  /livez:
    get:
      operationId: Livez
      tags: [Probes]
      description: Reports whether the node can work without a restart. Use it as a liveness probe.
      responses:
        "200": {description: The process is running., content: {text/plain: {schema: {type: string}}}}
        "503": {description: A thread has been stalled for a minute., content: {text/plain: {schema: {type: string}}}}
  /readyz:
    get:
      operationId: Readyz
      tags: [Probes]
      description: Reports whether the node has recently completed a read barrier. Use it for load balancers and rollouts.
      responses:
        "200": {description: The node is ready., content: {application/json: {schema: {$ref: "#/components/schemas/Readiness"}}}}
        "503": {description: Not ready; see `reason`., content: {application/json: {schema: {$ref: "#/components/schemas/Readiness"}}}}
  /openapi.json:
    get:
      operationId: OpenApi
      tags: [Probes]
      description: Returns this document.
      responses:
        "200": {description: OpenAPI 3.1., content: {application/json: {schema: {type: object}}}}
  /metrics:
    get:
      operationId: Metrics
      tags: [Prometheus]
      description: Returns this node's metrics in the Prometheus text format, or as OpenMetrics if `Accept` prefers it.
      responses:
        "200":
          description: The metrics.
          content:
            text/plain: {schema: {type: string}}
            application/openmetrics-text: {schema: {type: string}}
        default: {$ref: "#/components/responses/Problem"}
  /prometheus/sd:
    get:
      operationId: ScrapeTargets
      tags: [Prometheus]
      description: Lists scrape targets for Prometheus HTTP service discovery, from this node's local view.
      parameters:
        - {name: namespace, in: query, description: The namespace., schema: {type: string, default: default}}
        - {name: service, in: query, description: Only this service., schema: {type: string}}
        - {name: selector, in: query, description: Only instances that match this selector., schema: {type: string}}
        - {name: endpoint, in: query, description: Only endpoints with this name., schema: {type: string}}
        - name: filter
          in: query
          description: Filters the instances by status.
          schema: {type: string, enum: [healthy, alive, all], default: healthy}
      responses:
        "200":
          description: One target group for each endpoint.
          content:
            application/json:
              schema:
                type: array
                items:
                  type: object
                  properties:
                    targets: {type: array, items: {type: string}}
                    labels: {type: object, additionalProperties: {type: string}}
        default: {$ref: "#/components/responses/Problem"}
  /register:
    post:
      operationId: SmallRegister
      tags: [SmallRegistry]
      description: >-
        Registers an instance, or replaces it. The default TTL depends on the fields that identify it: 30 s for
        `service` and `address`; 90 s for `serviceName`, `host` and `port`; none for `serviceName` and `serviceAddress`.
      requestBody: {$ref: "#/components/requestBodies/SmallInstance"}
      responses:
        "200":
          description: Registered. The response is plain text if the request used `serviceAddress`.
          content:
            application/json: {schema: {$ref: "#/components/schemas/SmallOutcome"}}
            text/plain: {schema: {type: string}}
        "400": {$ref: "#/components/responses/SmallInvalid"}
        default: {$ref: "#/components/responses/Problem"}
  /heartbeat:
    post:
      operationId: SmallHeartbeat
      tags: [SmallRegistry]
      description: Renews the lease of the instance that the body identifies.
      requestBody: {$ref: "#/components/requestBodies/SmallInstance"}
      responses:
        "200": {description: Renewed., content: {application/json: {schema: {$ref: "#/components/schemas/SmallOutcome"}}}}
        "400": {$ref: "#/components/responses/SmallInvalid"}
        "404": {$ref: "#/components/responses/Problem"}
        default: {$ref: "#/components/responses/Problem"}
  /heartbeat/{id}:
    put:
      operationId: SmallHeartbeatById
      tags: [SmallRegistry]
      description: Renews the lease of an instance by its id, `service:instance-id`.
      parameters: [{$ref: "#/components/parameters/SmallId"}]
      responses:
        "200": {description: Renewed., content: {application/json: {schema: {$ref: "#/components/schemas/SmallOutcome"}}}}
        "404": {$ref: "#/components/responses/Problem"}
        default: {$ref: "#/components/responses/Problem"}
  /deregister:
    post:
      operationId: SmallDeregister
      tags: [SmallRegistry]
      description: Deregisters the instance that the body identifies. With `serviceAddress`, it need not exist.
      requestBody: {$ref: "#/components/requestBodies/SmallInstance"}
      responses:
        "200":
          description: Deregistered. The response is plain text if the request used `serviceAddress`.
          content:
            application/json: {schema: {$ref: "#/components/schemas/SmallOutcome"}}
            text/plain: {schema: {type: string}}
        "400": {$ref: "#/components/responses/SmallInvalid"}
        "404": {$ref: "#/components/responses/Problem"}
        default: {$ref: "#/components/responses/Problem"}
  /deregister/{id}:
    delete:
      operationId: SmallDeregisterById
      tags: [SmallRegistry]
      description: Deregisters an instance by its id, `service:instance-id`.
      parameters: [{$ref: "#/components/parameters/SmallId"}]
      responses:
        "200": {description: Deregistered., content: {application/json: {schema: {$ref: "#/components/schemas/SmallOutcome"}}}}
        "404": {$ref: "#/components/responses/Problem"}
        default: {$ref: "#/components/responses/Problem"}
  /discover/{service}:
    get:
      operationId: SmallDiscover
      tags: [SmallRegistry]
      description: Returns the healthy instances of a service. A parameter `meta.KEY` filters by that metadata entry.
      parameters:
        - {$ref: "#/components/parameters/SmallService"}
        - {$ref: "#/components/parameters/SmallOrder"}
        - {$ref: "#/components/parameters/SmallLimit"}
        - {$ref: "#/components/parameters/SmallTag"}
        - {$ref: "#/components/parameters/SmallSelector"}
        - {$ref: "#/components/parameters/SmallConsistency"}
      responses:
        "200":
          description: The instances.
          content:
            application/json:
              schema:
                type: object
                properties:
                  service: {type: string}
                  count: {type: integer}
                  instances:
                    type: array
                    items: {type: object, properties: {address: {type: string}, uptime_seconds: {type: integer}}}
        "404": {$ref: "#/components/responses/Problem"}
        default: {$ref: "#/components/responses/Problem"}
  /services:
    get:
      operationId: SmallServices
      tags: [SmallRegistry]
      description: Lists all services of the namespace "default".
      parameters:
        - name: format
          in: query
          description: "With `addresses`, lists the addresses of each service instead of instance counts."
          schema: {type: string, enum: [counts, addresses]}
        - {$ref: "#/components/parameters/SmallConsistency"}
      responses:
        "200": {description: The services., content: {application/json: {schema: {type: object}}}}
        default: {$ref: "#/components/responses/Problem"}
  /services/{service}/instances:
    get:
      operationId: SmallInstances
      tags: [SmallRegistry]
      description: Like `/discover/{service}`, but with the full details of each instance.
      parameters:
        - {$ref: "#/components/parameters/SmallService"}
        - {$ref: "#/components/parameters/SmallOrder"}
        - {$ref: "#/components/parameters/SmallLimit"}
        - {$ref: "#/components/parameters/SmallTag"}
        - {$ref: "#/components/parameters/SmallSelector"}
        - {$ref: "#/components/parameters/SmallConsistency"}
      responses:
        "200":
          description: The instances.
          content:
            application/json:
              schema: {type: array, items: {type: object, properties: {id: {type: string}, host: {type: string}, port: {type: integer}}}}
        "404": {$ref: "#/components/responses/Problem"}
        default: {$ref: "#/components/responses/Problem"}
  /health:
    get:
      operationId: SmallHealth
      tags: [SmallRegistry]
      description: Reports whether the node is ready.
      responses:
        "200": {description: The node is ready., content: {application/json: {schema: {type: object}}}}
        "503": {description: Not ready; see `reason`., content: {application/json: {schema: {type: object}}}}
components:
  schemas:
    Readiness:
      type: object
      description: The readiness of a node.
      properties:
        ready: {type: boolean}
        reason: {type: [string, "null"], description: Why the node is not ready; null if it is.}
        node: {type: string}
        role: {type: string}
    SmallInstance:
      type: object
      description: An instance, identified in one of the three formats of the simple HTTP API, with optional attributes.
      properties:
        service: {type: string}
        address: {type: string}
        serviceName: {type: string}
        host: {type: string}
        port: {type: integer}
        serviceAddress: {type: string}
        metadata: {type: object, additionalProperties: {type: string}}
        tags: {type: array, items: {type: string}}
        endpoints: {type: array, items: {type: object, properties: {type: {type: string}, url: {type: string}}}}
        weight: {type: integer, minimum: 1, maximum: 1000000}
        ttl_seconds: {type: integer, minimum: 1, maximum: 86400}
    SmallOutcome:
      type: object
      description: The result of a write.
      properties:
        id: {type: string}
        status: {type: string}
        message: {type: string}
  requestBodies:
    SmallInstance:
      required: true
      content: {application/json: {schema: {$ref: "#/components/schemas/SmallInstance"}}}
  parameters:
    SmallId: {name: id, in: path, required: true, description: "`service:instance-id`, with each slash encoded as %2F.", schema: {type: string}}
    SmallService: {name: service, in: path, required: true, description: The service., schema: {type: string}}
    SmallOrder:
      name: order
      in: query
      description: The order of the instances.
      schema: {type: string, enum: [id, round_robin, random, weighted], default: id}
    SmallLimit: {name: limit, in: query, description: The maximum number of instances., schema: {type: integer, minimum: 1, maximum: 100000}}
    SmallTag: {name: tag, in: query, description: Only instances with this tag. Repeat it to require several., schema: {type: array, items: {type: string}}}
    SmallSelector: {name: selector, in: query, description: "Only instances that match this selector, such as `zone=a,!canary`.", schema: {type: string}}
    SmallConsistency:
      name: consistency
      in: query
      description: "With `local`, reads this node's view, which may be stale."
      schema: {type: string, enum: [linearizable, local], default: linearizable}
  responses:
    Problem:
      description: An error.
      content: {application/problem+json: {schema: {$ref: "#/components/schemas/Problem"}}}
    SmallInvalid:
      description: An invalid request. The response is plain text if the request used `serviceAddress`.
      content:
        application/problem+json: {schema: {$ref: "#/components/schemas/Problem"}}
        text/plain: {schema: {type: string}}
