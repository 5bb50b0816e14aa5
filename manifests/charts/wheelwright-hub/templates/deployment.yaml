apiVersion: apps/v1
kind: Deployment
metadata:
  name: wheelwright-hub
  namespace: {{ .Release.Namespace }}
  labels:
    app.kubernetes.io/name: wheelwright-hub
spec:
  replicas: {{ .Values.replicas }}
  selector:
    matchLabels:
      app.kubernetes.io/name: wheelwright-hub
  template:
    metadata:
      labels:
        app.kubernetes.io/name: wheelwright-hub
    spec:
      serviceAccountName: wheelwright-hub
      {{- with .Values.imagePullSecrets }}
      imagePullSecrets:
        {{- toYaml . | nindent 8 }}
      {{- end }}
      {{- with .Values.priorityClassName }}
      priorityClassName: {{ . }}
      {{- end }}
      {{- with .Values.nodeSelector }}
      nodeSelector:
        {{- toYaml . | nindent 8 }}
      {{- end }}
      {{- with .Values.tolerations }}
      tolerations:
        {{- toYaml . | nindent 8 }}
      {{- end }}
      {{- if gt (int .Values.replicas) 1 }}
      topologySpreadConstraints:
        {{- range list "kubernetes.io/hostname" "topology.kubernetes.io/zone" }}
        - topologyKey: {{ . }}
          maxSkew: 1
          whenUnsatisfiable: ScheduleAnyway
          labelSelector:
            matchLabels:
              app.kubernetes.io/name: wheelwright-hub
        {{- end }}
      {{- end }}
      securityContext:
        runAsNonRoot: true
        seccompProfile:
          type: RuntimeDefault
      containers:
        - name: hub
          image: {{ .Values.image }}
          imagePullPolicy: {{ .Values.imagePullPolicy }}
          command: [/hub]
          args:
            - --leader-elect
            - --health-probe-bind-address=:8081
            - --metrics-bind-address=:8443
            - --zap-log-level={{ .Values.logLevel }}
            - --agent-image={{ .Values.agentImage | default .Values.image }}
            - --settling-time={{ .Values.settlingTime }}
            {{- with .Values.answerHolds }}
            - --answer-holds={{ . }}
            {{- end }}
            - --git-dir=/var/cache/wheelwright/git
            {{- with .Values.agentClusterAdmin }}
            - --agent-cluster-admin={{ . }}
            {{- end }}
            {{- with .Values.deletionProtection }}
            - --deletion-protection={{ . }}
            {{- end }}
            {{- with .Values.enforceWorkflow }}
            - --enforce-workflow={{ . }}
            {{- end }}
            {{- if not (kindIs "invalid" .Values.removalLimit) }}
            - --removal-limit={{ .Values.removalLimit }}
            {{- end }}
            {{- with .Values.defaultServiceAccount }}
            - --default-service-account={{ . }}
            {{- end }}
            {{- range .Values.dependencyHosts }}
            - {{ printf "--dependency-host=%s" . | quote }}
            {{- end }}
            {{- range $name, $url := .Values.prometheusServers }}
            - {{ printf "--prometheus-server=%s=%s" $name $url | quote }}
            {{- end }}
            {{- with .Values.healthRules }}
            {{- /* The kubelet would expand $(NAME) and $$ in an argument. */}}
            - {{ printf "--health-rules=%s" (toJson . | replace "$" "\\u0024") | quote }}
            {{- end }}
            {{- if (.Values.webhook).enabled }}
            - --webhook-bind-address=:8082
            - --webhook-secrets=/etc/wheelwright/webhook
            {{- end }}
            {{- range .Values.extraArgs }}
            - {{ . | quote }}
            {{- end }}
          env:
            - name: POD_NAMESPACE
              valueFrom:
                fieldRef:
                  fieldPath: metadata.namespace
            {{- /* Values other than strings and null are written as JSON, because quote turns a large number into 1e+10. */}}
            {{- range $name, $value := .Values.env }}
            - name: {{ $name }}
              value: {{ has (kindOf $value) (list "string" "invalid") | ternary $value (toJson $value) | quote }}
            {{- end }}
          ports:
            - name: metrics
              containerPort: 8443
            - name: probes
              containerPort: 8081
            {{- if (.Values.webhook).enabled }}
            - name: webhook
              containerPort: 8082
            {{- end }}
          livenessProbe:
            httpGet: {path: /healthz, port: probes}
          readinessProbe:
            httpGet: {path: /readyz, port: probes}
          resources:
            {{- toYaml .Values.resources | nindent 12 }}
          securityContext:
            allowPrivilegeEscalation: false
            readOnlyRootFilesystem: true
            capabilities:
              drop: [ALL]
          volumeMounts:
            - name: git
              mountPath: /var/cache/wheelwright
            {{- if (.Values.webhook).enabled }}
            - name: webhook
              mountPath: /etc/wheelwright/webhook
              readOnly: true
            {{- end }}
            {{- with .Values.extraVolumeMounts }}
            {{- toYaml . | nindent 12 }}
            {{- end }}
      volumes:
        # Copies of the git repositories that packages are published in.
        - name: git
          emptyDir:
            sizeLimit: {{ .Values.gitStorage }}
        {{- if (.Values.webhook).enabled }}
        - name: webhook
          secret:
            secretName: {{ .Values.webhook.secretName | default "wheelwright-webhook" | quote }}
        {{- end }}
        {{- with .Values.extraVolumes }}
        {{- toYaml . | nindent 8 }}
        {{- end }}
