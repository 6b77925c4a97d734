openapi: 3.0.3
info:
  title: Meridian
  version: 0.6.0
  description: |
    An active-active, geo-distributed key-value store. docs/http.md explains what this lists.
    Every GET may be a HEAD. Keys, members and fields are percent-encoded; one that is not UTF-8 is
    {"value": "...", "encoding": "base64"} in JSON.

    Web pages may use it if the topology lists their origins (`cors`). Preflight requests (OPTIONS) are answered for
    every path; writes of other pages are refused with 403.

    A system with credentials serves HTTPS and wants an access token: 401 without a good one, 403 where it does not grant
    the request. A plaintext system needs none.
security:
  - accessToken: []
  - {}
servers:
  - url: http://127.0.0.1:7101
    description: a node of the sandbox, namespace "default"
  - url: http://127.0.0.1:7101/ns/{namespace}
    description: another namespace, for /kv, /counter, /set, /map, /keys, /zset, /batch, /changes, /ring and /conflicts
    variables:
      namespace: {default: default}

tags:
  - name: values
  - name: counters
  - name: sets
  - name: sorted sets
  - name: maps
  - name: several keys
  - name: operations

paths:
  /kv/{key}:
    parameters:
      - $ref: '#/components/parameters/Key'
      - $ref: '#/components/parameters/Consistency'
      - $ref: '#/components/parameters/Sloppy'
      - $ref: '#/components/parameters/TimeoutMs'
      - $ref: '#/components/parameters/Session'
    get:
      tags: [values]
      summary: Read a key
      parameters: &read
        - $ref: '#/components/parameters/R'
        - {name: If-None-Match, in: header, schema: {type: string}, description: '* or a list of ETags; 304 if one matches'}
        - {name: If-Match, in: header, schema: {type: string}, description: '* or a list of ETags; 412 unless one matches'}
      responses: &value
        '200': {$ref: '#/components/responses/Value'}
        '300': {$ref: '#/components/responses/Versions'}
        '304': {description: Not modified}
        '404': {$ref: '#/components/responses/Error'}
        default: {$ref: '#/components/responses/Error'}
    put:
      tags: [values]
      summary: Write a key
      parameters: &write
        - $ref: '#/components/parameters/W'
        - $ref: '#/components/parameters/TTL'
        - $ref: '#/components/parameters/Context'
        - $ref: '#/components/parameters/IfMatch'
        - $ref: '#/components/parameters/IfNoneMatch'
      requestBody: &put
        required: true
        content:
          application/json: {schema: {$ref: '#/components/schemas/Put'}}
          application/octet-stream: {schema: {type: string, format: binary}}
      responses: &written
        '200': {$ref: '#/components/responses/Written'}
        '412': {$ref: '#/components/responses/Error'}
        default: {$ref: '#/components/responses/Error'}
    delete:
      tags: [values]
      summary: Delete a key
      parameters: &delete
        - $ref: '#/components/parameters/W'
        - $ref: '#/components/parameters/Context'
        - $ref: '#/components/parameters/IfMatch'
      responses: *written

  /counter/{key}:
    parameters: &ofKey
      - $ref: '#/components/parameters/Key'
      - $ref: '#/components/parameters/Consistency'
      - $ref: '#/components/parameters/Sloppy'
      - $ref: '#/components/parameters/TimeoutMs'
      - $ref: '#/components/parameters/Session'
    get:
      tags: [counters]
      summary: Read a counter
      parameters: [$ref: '#/components/parameters/R']
      responses: &count
        '200': {$ref: '#/components/responses/Count'}
        default: {$ref: '#/components/responses/Error'}
    put:
      tags: [counters]
      summary: Set the TTL of the whole counter
      parameters: &end
        - {name: TTL, in: header, required: true, schema: {type: string}, description: 'seconds, or never'}
      responses: *written
    post:
      tags: [counters]
      summary: Add to a counter
      parameters: &increment
        - $ref: '#/components/parameters/W'
        - {name: return, in: query, schema: {type: string, enum: [none]}, description: leaves the value out}
      requestBody: &by
        content:
          application/json: {schema: {$ref: '#/components/schemas/Increment'}}
      responses: *count
    delete:
      tags: [counters]
      summary: Remove a counter
      parameters: &removeOne
        - $ref: '#/components/parameters/W'
        - $ref: '#/components/parameters/After'
      responses: &removed
        '200': {$ref: '#/components/responses/Removed'}
        default: {$ref: '#/components/responses/Error'}

  /set/{key}:
    parameters: *ofKey
    put: {tags: [sets], summary: Set the TTL of the whole set, parameters: *end, responses: *written}
    get:
      tags: [sets]
      summary: List members, in the order of their bytes
      parameters: &list
        - $ref: '#/components/parameters/R'
        - $ref: '#/components/parameters/Limit'
        - $ref: '#/components/parameters/After'
        - {name: from, in: query, schema: {type: string}, description: the first name}
        - {name: to, in: query, schema: {type: string}, description: the first name that is not wanted}
        - {name: reverse, in: query, schema: {type: boolean, default: false}}
      responses:
        '200':
          description: A page of members
          content:
            application/json:
              schema:
                type: object
                required: [members]
                properties:
                  members: {type: array, items: {$ref: '#/components/schemas/Name'}}
                  next: {$ref: '#/components/schemas/Next'}
        default: {$ref: '#/components/responses/Error'}
    post:
      tags: [sets]
      summary: Add and remove members
      parameters: [$ref: '#/components/parameters/W']
      requestBody:
        required: true
        content:
          application/json:
            schema:
              type: object
              properties:
                add: {type: array, items: {$ref: '#/components/schemas/Name'}}
                remove: {type: array, items: {$ref: '#/components/schemas/Name'}}
      responses: &all
        '200': {$ref: '#/components/responses/AllDone'}
        default: {$ref: '#/components/responses/Error'}
    delete:
      tags: [sets]
      summary: Remove all members, page by page
      parameters: &removeAll
        - $ref: '#/components/parameters/W'
        - $ref: '#/components/parameters/Limit'
        - $ref: '#/components/parameters/After'
      responses: *removed

  /set/{key}/{member}:
    parameters:
      - $ref: '#/components/parameters/Key'
      - {name: member, in: path, required: true, schema: {type: string}}
      - $ref: '#/components/parameters/Consistency'
      - $ref: '#/components/parameters/Sloppy'
      - $ref: '#/components/parameters/TimeoutMs'
      - $ref: '#/components/parameters/Session'
    get:
      tags: [sets]
      summary: Ask whether this is a member
      parameters: [$ref: '#/components/parameters/R']
      responses: &member
        '200': {$ref: '#/components/responses/Member'}
        default: {$ref: '#/components/responses/Error'}
    put:
      tags: [sets]
      summary: Add a member
      parameters:
        - $ref: '#/components/parameters/W'
        - $ref: '#/components/parameters/TTL'
      requestBody:
        content:
          application/json:
            schema: {type: object, properties: {expires_in: {$ref: '#/components/schemas/ExpiresIn'}}}
      responses: *member
    delete:
      tags: [sets]
      summary: Remove a member
      parameters: [$ref: '#/components/parameters/W']
      responses: *member

  /zset/{key}:
    parameters: *ofKey
    put: {tags: [sorted sets], summary: Give the whole sorted set a TTL, parameters: *end, responses: *written}
    get:
      tags: [sorted sets]
      summary: List members in the order of their scores
      parameters:
        - $ref: '#/components/parameters/Limit'
        - {name: offset, in: query, schema: {type: integer, minimum: 0, default: 0}}
        - {name: min, in: query, schema: {type: number}, description: the lowest score}
        - {name: max, in: query, schema: {type: number}, description: the highest score}
        - {name: reverse, in: query, schema: {type: boolean, default: false}}
      responses:
        '200':
          description: Some members, and the size of the whole
          content:
            application/json:
              schema:
                type: object
                required: [members, size]
                properties:
                  members:
                    type: array
                    items:
                      type: object
                      properties:
                        member: {$ref: '#/components/schemas/Name'}
                        score: &score {oneOf: [{type: number}, {type: string, enum: [inf, -inf]}]}
                  size: {type: integer}
                  expires_in: {$ref: '#/components/schemas/ExpiresIn'}
        default: {$ref: '#/components/responses/Error'}
    delete: {tags: [sorted sets], summary: 'Remove all members, page by page', parameters: *removeAll, responses: *removed}

  /zset/{key}/{member}:
    parameters:
      - $ref: '#/components/parameters/Key'
      - {name: member, in: path, required: true, schema: {type: string}}
      - $ref: '#/components/parameters/TimeoutMs'
      - $ref: '#/components/parameters/Session'
    get:
      tags: [sorted sets]
      summary: Read a member's score and ranks
      responses: &scored
        '200':
          description: The score, and for a GET the ranks from both ends
          content:
            application/json:
              schema:
                type: object
                required: [score]
                properties: {score: *score, rank: {type: integer}, reverse_rank: {type: integer}}
        default: {$ref: '#/components/responses/Error'}
    put:
      tags: [sorted sets]
      summary: Add a member, or set its score
      requestBody:
        required: true
        content: {application/json: {schema: {type: object, required: [score], properties: {score: *score}}}}
      responses: *scored
    post:
      tags: [sorted sets]
      summary: Add to a score; by 1 without a body
      requestBody:
        content: {application/json: {schema: {type: object, properties: {by: *score}}}}
      responses: *scored
    delete: {tags: [sorted sets], summary: Remove a member, responses: *removed}

  /map/{key}:
    parameters: *ofKey
    put: {tags: [maps], summary: Set the TTL of the whole map, parameters: *end, responses: *written}
    get:
      tags: [maps]
      summary: List fields, in the order of their bytes
      parameters: *list
      responses:
        '200':
          description: A page of fields
          content:
            application/json:
              schema:
                type: object
                required: [fields]
                properties:
                  fields: {type: array, items: {$ref: '#/components/schemas/Field'}}
                  next: {$ref: '#/components/schemas/Next'}
        default: {$ref: '#/components/responses/Error'}
    patch:
      tags: [maps]
      summary: Write and remove several fields
      parameters: [$ref: '#/components/parameters/W']
      requestBody:
        required: true
        content:
          application/json:
            schema:
              type: object
              additionalProperties:
                description: the value as a string or as in a PUT; null removes the field
      responses: *all
    delete:
      tags: [maps]
      summary: Remove all fields, page by page
      parameters: *removeAll
      responses: *removed

  /map/{key}/{field}:
    parameters:
      - $ref: '#/components/parameters/Key'
      - {name: field, in: path, required: true, schema: {type: string}}
      - $ref: '#/components/parameters/Consistency'
      - $ref: '#/components/parameters/Sloppy'
      - $ref: '#/components/parameters/TimeoutMs'
      - $ref: '#/components/parameters/Session'
    get:
      tags: [maps]
      summary: Read a field, its value or its counter
      parameters: *read
      responses: *value
    put:
      tags: [maps]
      summary: Write a field
      parameters: *write
      requestBody: *put
      responses: *written
    post:
      tags: [maps]
      summary: Add to the counter in a field
      parameters: *increment
      requestBody: *by
      responses: *count
    delete:
      tags: [maps]
      summary: Remove what the context covers, or without one all of the field
      parameters:
        - $ref: '#/components/parameters/W'
        - $ref: '#/components/parameters/Context'
        - $ref: '#/components/parameters/IfMatch'
        - $ref: '#/components/parameters/After'
      responses: *removed

  /changes:
    get:
      tags: [several keys]
      summary: What has changed since a cursor
      parameters:
        - {name: after, in: query, schema: {type: string}, description: 'next of the page before, or now'}
        - {name: wait, in: query, schema: {type: integer, minimum: 0, maximum: 50}, description: seconds}
      responses:
        '200': {description: A line for each change and one with the cursor, content: {application/x-ndjson: {schema: {type: string}}}}
        default: {$ref: '#/components/responses/Error'}
  /keys:
    get:
      tags: [several keys]
      summary: List keys
      parameters:
        - {name: prefix, in: query, schema: {type: string}}
        - $ref: '#/components/parameters/Limit'
        - $ref: '#/components/parameters/After'
        - $ref: '#/components/parameters/TimeoutMs'
      responses:
        '200':
          description: A page of keys
          content:
            application/json:
              schema:
                type: object
                required: [keys]
                properties:
                  keys:
                    type: array
                    items:
                      type: object
                      properties:
                        key: {$ref: '#/components/schemas/Name'}
                        types: {type: array, items: {type: string, enum: [kv, set, map, counter, zset, hll]}}
                  next: {$ref: '#/components/schemas/Next'}
        default: {$ref: '#/components/responses/Error'}

  /batch:
    post:
      tags: [several keys]
      summary: Up to 1000 operations at once, each with a result of its own
      parameters:
        - $ref: '#/components/parameters/Consistency'
        - $ref: '#/components/parameters/R'
        - $ref: '#/components/parameters/W'
        - $ref: '#/components/parameters/Sloppy'
        - $ref: '#/components/parameters/TimeoutMs'
      requestBody:
        required: true
        content:
          application/json:
            schema:
              type: object
              required: [operations]
              properties:
                operations: {type: array, maxItems: 1000, items: {$ref: '#/components/schemas/Operation'}}
      responses:
        '200':
          description: A result for each operation, in their order
          content:
            application/json:
              schema:
                type: object
                properties:
                  results:
                    type: array
                    items:
                      type: object
                      description: what the operation alone would be answered with, and its status
                      required: [status]
                      properties: {status: {type: integer}}
        default: {$ref: '#/components/responses/Error'}

  /ring/{key}:
    get:
      tags: [operations]
      summary: Where a key lives, and what this node holds of it
      parameters: [$ref: '#/components/parameters/Key']
      responses: &report
        '200': {$ref: '#/components/responses/Report'}
        default: {$ref: '#/components/responses/Error'}
  /conflicts/{key}:
    get:
      tags: [operations]
      summary: All concurrent versions of a key
      parameters: [$ref: '#/components/parameters/Key']
      responses: *report
  /home/{key}:
    get:
      tags: [operations]
      summary: The type of a key in a home, and up to 10,000 of its entries
      parameters: [$ref: '#/components/parameters/Key']
      responses: *report
  /health:
    get: {tags: [operations], summary: Whether the process runs, security: [], responses: *report}
  /ready:
    get: {tags: [operations], summary: Whether requests would succeed, security: [], responses: *report}
  /ready/region:
    get:
      tags: [operations]
      summary: Whether clients should come to this region
      security: []
      parameters:
        - {name: max_lag, in: query, description: Seconds of lag beyond which a better region is preferred, schema: {type: number, minimum: 0}}
        - {name: cut_off, in: query, description: Fail while the region is cut off and two others serve, schema: {type: string, enum: [fail]}}
      responses: *report
  /ready/node:
    get: {tags: [operations], summary: Whether this node serves as well as its peers, security: [], responses: *report}
  /region/evidence:
    get:
      tags: [operations]
      summary: What the process knows of its region, encoded for `meridian region check`
      responses:
        '200': {description: Evidence, content: {application/octet-stream: {schema: {type: string, format: binary}}}}
        default: {$ref: '#/components/responses/Error'}
  /region/admit:
    post: {tags: [operations], summary: Invite clients although the region has not caught up, responses: *report}
  /region/writers:
    get: {tags: [operations], summary: The clients that have just written to this node of a drained region, responses: *report}
  /region/disconnect:
    post: {tags: [operations], summary: Have this node of a drained region refuse its clients' writes, responses: *report}
  /ready/redis:
    get: {tags: [operations], summary: What other nodes need to know to name this one to Sentinel clients, security: [], responses: *report}
  /region/rescue:
    post:
      tags: [operations]
      summary: To a gateway of a region that was removed and has returned; it brings in what only it has
      responses: *report
  /upgrade/finalize:
    post:
      tags: [operations]
      summary: Raise the format version, if every process runs this release
      responses: *report
  /status:
    get: {tags: [operations], summary: What the process knows about itself, responses: *report}
  /metrics:
    get:
      tags: [operations]
      summary: Figures for Prometheus
      responses:
        '200': {description: Figures, content: {text/plain: {schema: {type: string}}}}
        default: {$ref: '#/components/responses/Error'}
  /topology:
    get: {tags: [operations], summary: The topology in force, responses: *report}
    put:
      tags: [operations]
      summary: Make the body, a topology file, the next epoch
      parameters: &epoch
        - {name: version, in: query, required: true, schema: {type: integer, minimum: 1}}
      requestBody:
        required: true
        content: {application/yaml: {schema: {type: string}}}
      responses: *report
    delete:
      tags: [operations]
      summary: Take the last change back
      parameters: *epoch
      responses: *report
  /topology/sizes:
    get: {tags: [operations], summary: How much each partition holds here, responses: *report}
  /topology/sizes/{placement}/{partition}:
    get:
      tags: [operations]
      summary: The page of sizes that begins there
      parameters:
        - {name: placement, in: path, required: true, schema: {type: integer}}
        - {name: partition, in: path, required: true, schema: {type: integer}}
      responses: *report
  /topology/plan:
    post:
      tags: [operations]
      summary: Of a node. What the body, a topology file, would change and move; nothing is changed
      requestBody:
        required: true
        content: {application/yaml: {schema: {type: string}}}
      responses: *report
  /backup:
    post:
      tags: [operations]
      summary: Of a node. An encoded command of meridian backup or meridian restore
      responses:
        '200': {description: Its encoded answer, content: {application/octet-stream: {schema: {type: string}}}}
        default: {$ref: '#/components/responses/Error'}
  /hot:
    get: {tags: [operations], summary: Of a node. The keys that it is asked for most, responses: *report}
  /slow:
    get: {tags: [operations], summary: "Of a node. Its latest slow Redis commands, newest first", responses: *report}
  /history:
    get:
      tags: [operations]
      summary: This process's requests, errors, latencies and lag, in intervals of ten seconds
      parameters:
        - {name: last, in: query, schema: {type: integer, minimum: 1, maximum: 90, default: 90}}
      responses: *report
  /system:
    get: {tags: [operations], summary: What every process of the system says of itself, and what is wrong, responses: *report}
  /at/{process}/{path}:
    get:
      tags: [operations]
      summary: What another process answers to GET /{path}, which may have slashes
      parameters:
        - {name: process, in: path, required: true, schema: {type: string}, description: its name in the topology}
        - {name: path, in: path, required: true, schema: {type: string}}
      responses: *report
  /console:
    get:
      tags: [operations]
      summary: The page for people that shows all this
      security: []
      responses:
        '200': {description: The page, content: {text/html: {schema: {type: string}}}}
  /audit:
    post: {tags: [operations], summary: Compare what this node holds with other replicas, responses: *report}
  /audit/rebuild:
    post: {tags: [operations], summary: The same after every row was read from disk, responses: *report}
  /repair:
    post:
      tags: [operations]
      summary: Of a gateway. Compare what its region holds with another one
      parameters:
        - {name: region, in: query, required: true, schema: {type: string}}
        - {name: namespace, in: query, schema: {type: string}, description: only its rows}
        - {name: prefix, in: query, schema: {type: string}, description: only keys that begin so}
        - {name: mend, in: query, schema: {type: boolean, default: false}, description: put right what is wrong}
        - {name: bytes_per_second, in: query, schema: {type: integer}, description: between the regions}
      responses: *report
  /repair/{number}:
    get:
      tags: [operations]
      summary: How far that comparison is, and once it has ended the rows that differed
      parameters:
        - {name: number, in: path, required: true, schema: {type: integer}}
        - {name: from, in: query, schema: {type: integer, default: 0}, description: first row of the page}
      responses: *report
  /events:
    get:
      tags: [operations]
      summary: This process's copy of the audit log, newest first
      parameters:
        - {name: limit, in: query, schema: {type: integer, minimum: 1, maximum: 1000, default: 50}}
        - {name: before, in: query, schema: {type: string}, description: the last id of the previous page}
      responses: *report
  /revocations/:
    get: {tags: [operations], summary: "The ids of all tokens that this process knows as revoked, in `revoked`", responses: *report}
  /revocations/{id}:
    parameters:
      - {name: id, in: path, required: true, schema: {type: string}, description: the id of an access token}
    get: {tags: [operations], summary: Answers 404 unless this process knows the token as revoked, responses: *report}
    put: {tags: [operations], summary: Revokes the token in all regions, responses: *report}
  /openapi.yaml:
    get:
      tags: [operations]
      summary: This description
      security: []
      responses:
        '200': {description: This file, content: {application/yaml: {schema: {type: string}}}}

components:
  securitySchemes:
    accessToken:
      type: http
      scheme: bearer
      bearerFormat: JWT
      description: made by `meridian credentials token`

  parameters:
    Key: {name: key, in: path, required: true, schema: {type: string}}
    Consistency:
      name: Consistency
      in: query
      description: Parameters that begin with a capital may be headers as well
      schema: {type: string, enum: [one, local_quorum, all, global_quorum, each_quorum], default: local_quorum}
    R: {name: R, in: query, schema: {type: integer, minimum: 1}, description: replicas that must answer}
    W: {name: W, in: query, schema: {type: integer, minimum: 1}, description: replicas that must have stored it}
    Sloppy: {name: Sloppy, in: query, schema: {type: boolean, default: true}}
    TimeoutMs: {name: Timeout-Ms, in: query, schema: {type: integer, minimum: 1, maximum: 60000, default: 2000}}
    TTL:
      name: TTL
      in: query
      description: seconds until what is written expires; never, if left out
      schema: {type: integer, minimum: 1, maximum: 315360000}
    Session: {name: X-Meridian-Session, in: header, schema: {type: string}, description: of the last answer to the same user; "new" begins one}
    Context: {name: X-Meridian-Context, in: header, schema: {type: string}}
    IfMatch:
      name: If-Match
      in: header
      description: "* (a value exists), or a list of ETags or contexts (one is current); else 412. Holds in one region"
      schema: {type: string}
    IfNoneMatch:
      name: If-None-Match
      in: header
      description: only if there is no value; else 412. Holds in one region
      schema: {type: string, enum: ['*']}
    Limit: {name: limit, in: query, schema: {type: integer, minimum: 1, maximum: 10000, default: 1000}}
    After: {name: after, in: query, schema: {type: string}, description: the cursor in next of the previous response}

  schemas:
    Name:
      description: a key, member or field
      oneOf:
        - {type: string}
        - {type: object, required: [value, encoding], properties: {value: {type: string}, encoding: {type: string, enum: [base64]}}}
    Next: {type: string, description: where the next page begins; left out on the last}
    Context: {type: string, description: goes back with the next PUT or DELETE of the same}
    ExpiresIn: {type: integer, minimum: 1, maximum: 315360000, description: seconds}
    Put:
      type: object
      required: [value]
      properties:
        value: {type: string}
        encoding: {type: string, enum: [base64]}
        context: {$ref: '#/components/schemas/Context'}
        expires_in: {$ref: '#/components/schemas/ExpiresIn'}
    Version:
      type: object
      required: [value]
      properties:
        value: {type: string}
        encoding: {type: string, enum: [base64]}
    Field:
      type: object
      description: with a value, versions or a count
      properties:
        field: {$ref: '#/components/schemas/Name'}
        value: {type: string}
        encoding: {type: string, enum: [base64]}
        versions: {type: array, items: {$ref: '#/components/schemas/Version'}}
        count: {type: integer, format: int64}
        context: {$ref: '#/components/schemas/Context'}
        expires_in: {$ref: '#/components/schemas/ExpiresIn'}
    Increment:
      type: object
      properties:
        by: {type: integer, format: int64, default: 1}
        id: {type: string, example: 0.order-17, description: 'GENERATION.NAME: counts once, however often it is sent'}
    Operation:
      type: object
      required: [op, key]
      properties:
        op: {type: string, enum: [get, put, delete, contains, add, remove, count, increment]}
        key: {$ref: '#/components/schemas/Name'}
        field: {$ref: '#/components/schemas/Name'}
        member: {$ref: '#/components/schemas/Name'}
        value: {type: string}
        encoding: {type: string, enum: [base64]}
        context: {$ref: '#/components/schemas/Context'}
        expires_in: {$ref: '#/components/schemas/ExpiresIn'}
        by: {type: integer, format: int64}
        id: {type: string}

  responses:
    Value:
      description: The value, or its bytes if Accept asks for application/octet-stream
      headers:
        ETag: {schema: {type: string}, description: absent for a field with a counter and for a context over 1 KiB}
      content:
        application/json: {schema: {$ref: '#/components/schemas/Field'}}
        application/octet-stream: {schema: {type: string, format: binary}}
    Versions:
      description: Concurrent values
      content: {application/json: {schema: {$ref: '#/components/schemas/Field'}}}
    Written:
      description: Done
      content:
        application/json: {schema: {type: object, properties: {context: {$ref: '#/components/schemas/Context'}}}}
    Member:
      description: It is one, or it was added or removed
      content:
        application/json: {schema: {type: object, properties: {expires_in: {$ref: '#/components/schemas/ExpiresIn'}}}}
    Count:
      description: The counter
      content:
        application/json:
          schema: {type: object, properties: {value: {type: number, description: an integer of 64 bits unless Redis has added a fraction}, generation: {type: integer}}}
    Removed:
      description: How many were removed, and where to go on
      content:
        application/json:
          schema: {type: object, properties: {removed: {type: integer}, next: {$ref: '#/components/schemas/Next'}}}
    AllDone:
      description: All were done
      content:
        application/json:
          schema:
            type: object
            properties:
              done: {type: integer}
              contexts:
                type: object
                description: of the fields that were written
                additionalProperties: {$ref: '#/components/schemas/Context'}
    Report:
      description: A report
      content: {application/json: {schema: {type: object}}}
    Error:
      description: What happened, and what to do
      content:
        application/json:
          schema:
            type: object
            required: [error, message]
            properties:
              error: {type: string}
              message: {type: string}
              maybe: {type: boolean, description: a write that failed may surface all the same}
              regions: {type: array, items: {type: string}, description: those that hold the namespace if this one does not}
              context: {$ref: '#/components/schemas/Context'}
              generation: {type: integer, description: of counters}
              done: {type: integer, description: how many of several were done}
