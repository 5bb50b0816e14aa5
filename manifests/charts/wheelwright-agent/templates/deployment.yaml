{{- $proxy := .Values.global.proxyConfig }}
{{- $proxyCA := get $proxy "PROXY_CA_BUNDLE" }}
apiVersion: apps/v1
kind: Deployment
metadata:
  name: wheelwright-agent
  namespace: {{ .Release.Namespace }}
  labels:
    app.kubernetes.io/name: wheelwright-agent
spec:
  replicas: {{ .Values.replicas }}
  selector:
    matchLabels:
      app.kubernetes.io/name: wheelwright-agent
  template:
    metadata:
      labels:
        app.kubernetes.io/name: wheelwright-agent
      {{- with $proxyCA }}
      annotations:
        # Certificates are read at startup, so a change must restart the pods.
        core.wheelwright.dev/proxy-ca: {{ sha256sum . }}
      {{- end }}
    spec:
      serviceAccountName: wheelwright-agent
      {{- with .Values.imagePullSecrets }}
      imagePullSecrets:
        {{- toYaml . | nindent 8 }}
      {{- end }}
      {{- with .Values.priorityClassName }}
      priorityClassName: {{ . }}
      {{- end }}
      {{- with merge dict .Values.nodeSelector (.Values.global.nodeSelector | default dict) }}
      nodeSelector:
        {{- toYaml . | nindent 8 }}
      {{- end }}
      {{- with .Values.tolerations }}
      tolerations:
        {{- toYaml . | nindent 8 }}
      {{- end }}
      securityContext:
        runAsNonRoot: true
        seccompProfile:
          type: RuntimeDefault
      containers:
        - name: agent
          image: {{ .Values.image }}
          imagePullPolicy: {{ .Values.imagePullPolicy }}
          command: [/agent]
          args:
            - --leader-elect
            - --health-probe-bind-address=:8081
            - --metrics-bind-address=:8443
            - --zap-log-level={{ .Values.logLevel }}
            {{- /* Of an addon: who the agent is, and where it says that it is alive. */}}
            {{- if .Values.trustedKeys }}
            - --cluster-name={{ required "clusterName: it must be set where trustedKeys is" .Values.clusterName }}
            {{- end }}
            {{- if .Values.addon.enabled }}
            - --addon-lease-namespace={{ .Values.addon.leaseNamespace | default .Release.Namespace }}
            {{- end }}
            {{- /* End of what is of an addon. */}}
            {{- if eq (toString .Values.workflowRuns) "false" }}
            - --workflow-runs=false
            {{- end }}
            {{- range .Values.extraArgs }}
            - {{ . | quote }}
            {{- end }}
          env:
            - name: POD_NAMESPACE
              valueFrom:
                fieldRef:
                  fieldPath: metadata.namespace
            {{- range $name := list "HTTP_PROXY" "HTTPS_PROXY" }}
            {{- with get $proxy $name }}
            - name: {{ $name }}
              value: {{ . | quote }}
            {{- end }}
            {{- end }}
            {{- if $proxy }}
            # Connections to the API server bypass the proxy.
            - name: NO_PROXY
              value: {{ append (get $proxy "NO_PROXY" | splitList "," | compact) "$(KUBERNETES_SERVICE_HOST)" | join "," | quote }}
            {{- end }}
            {{- if $proxyCA }}
            # Trusted in addition to the image's certificates in /etc/ssl/certs.
            - name: SSL_CERT_FILE
              value: /etc/wheelwright/proxy/ca.crt
            {{- end }}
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
            {{- include "agent.resources" . | nindent 12 }}
          securityContext:
            allowPrivilegeEscalation: false
            readOnlyRootFilesystem: true
            capabilities:
              drop: [ALL]
          {{- if or $proxyCA .Values.extraVolumeMounts }}
          volumeMounts:
            {{- if $proxyCA }}
            - name: proxy
              mountPath: /etc/wheelwright/proxy
              readOnly: true
            {{- end }}
            {{- with .Values.extraVolumeMounts }}
            {{- toYaml . | nindent 12 }}
            {{- end }}
          {{- end }}
      {{- if or $proxyCA .Values.extraVolumes }}
      volumes:
        {{- if $proxyCA }}
        - name: proxy
          configMap:
            name: wheelwright-agent-proxy
        {{- end }}
        {{- with .Values.extraVolumes }}
        {{- toYaml . | nindent 8 }}
        {{- end }}
      {{- end }}
