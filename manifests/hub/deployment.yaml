# Generated from charts/wheelwright-hub by 'make generate'.
apiVersion: apps/v1
kind: Deployment
metadata:
  name: wheelwright-hub
  namespace: wheelwright-system
  labels:
    app.kubernetes.io/name: wheelwright-hub
spec:
  replicas: 2
  selector:
    matchLabels:
      app.kubernetes.io/name: wheelwright-hub
  template:
    metadata:
      labels:
        app.kubernetes.io/name: wheelwright-hub
    spec:
      serviceAccountName: wheelwright-hub
      topologySpreadConstraints:
        - topologyKey: kubernetes.io/hostname
          maxSkew: 1
          whenUnsatisfiable: ScheduleAnyway
          labelSelector:
            matchLabels:
              app.kubernetes.io/name: wheelwright-hub
        - topologyKey: topology.kubernetes.io/zone
          maxSkew: 1
          whenUnsatisfiable: ScheduleAnyway
          labelSelector:
            matchLabels:
              app.kubernetes.io/name: wheelwright-hub
      securityContext:
        runAsNonRoot: true
        seccompProfile:
          type: RuntimeDefault
      containers:
        - name: hub
          image: wheelwright/wheelwright:dev
          imagePullPolicy: IfNotPresent
          command: [/hub]
          args:
            - --leader-elect
            - --health-probe-bind-address=:8081
            - --metrics-bind-address=:8443
            - --zap-log-level=info
            - --agent-image=wheelwright/wheelwright:dev
            - --settling-time=60s
            - --answer-holds=10s
            - --git-dir=/var/cache/wheelwright/git
            - --removal-limit=10%
          env:
            - name: POD_NAMESPACE
              valueFrom:
                fieldRef:
                  fieldPath: metadata.namespace
          ports:
            - name: metrics
              containerPort: 8443
            - name: probes
              containerPort: 8081
          livenessProbe:
            httpGet: {path: /healthz, port: probes}
          readinessProbe:
            httpGet: {path: /readyz, port: probes}
          resources:
            requests:
              cpu: 50m
              memory: 128Mi
          securityContext:
            allowPrivilegeEscalation: false
            readOnlyRootFilesystem: true
            capabilities:
              drop: [ALL]
          volumeMounts:
            - name: git
              mountPath: /var/cache/wheelwright
      volumes:
        # Copies of the git repositories that packages are published in.
        - name: git
          emptyDir:
            sizeLimit: 2Gi
