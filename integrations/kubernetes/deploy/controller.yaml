# Generated from the Helm chart by integrations/kubernetes/render-manifests.
# Runs lbkube in the cluster. It needs rbac.yaml and the Secret lbkube. Set the image and the first three arguments.
apiVersion: apps/v1
kind: Deployment
metadata:
  name: lbkube
  namespace: "quorumlb-system"
spec:
  replicas: 2
  selector:
    matchLabels:
      app.kubernetes.io/name: lbkube
  template:
    metadata:
      labels:
        app.kubernetes.io/name: lbkube
    spec:
      serviceAccountName: lbkube
      securityContext:
        runAsNonRoot: true
        fsGroup: 65532
        seccompProfile: {type: RuntimeDefault}
      topologySpreadConstraints:
      - maxSkew: 1
        topologyKey: kubernetes.io/hostname
        whenUnsatisfiable: ScheduleAnyway
        labelSelector:
          matchLabels:
            app.kubernetes.io/name: lbkube
      containers:
      - name: lbkube
        image: registry.example.com/lbkube:1.4.0
        imagePullPolicy: IfNotPresent
        args:
        - --cluster-id=prod
        - --address-pool=lan=192.0.2.100-192.0.2.149
        - --endpoints=192.0.2.11:7403,192.0.2.12:7403,192.0.2.13:7403
        - --tls-ca=/etc/lbkube/ca.crt
        - --tls-cert=/etc/lbkube/client.crt
        - --tls-key=/etc/lbkube/client.key
        - --lease-namespace=quorumlb-system
        - --http=:7410
        ports:
        - {name: http, containerPort: 7410}
        startupProbe:
          httpGet: {path: /healthz, port: http}
          periodSeconds: 2
          failureThreshold: 60
        livenessProbe:
          httpGet: {path: /healthz, port: http}
          timeoutSeconds: 5
        readinessProbe:
          httpGet: {path: /readyz, port: http}
          timeoutSeconds: 5
        resources:
          limits:
            memory: 640Mi
          requests:
            cpu: 50m
            memory: 256Mi
        securityContext:
          allowPrivilegeEscalation: false
          readOnlyRootFilesystem: true
          capabilities: {drop: [ALL]}
        volumeMounts:
        - {name: credentials, mountPath: /etc/lbkube, readOnly: true}
      volumes:
      - name: credentials
        secret:
          secretName: "lbkube"
          defaultMode: 0440
