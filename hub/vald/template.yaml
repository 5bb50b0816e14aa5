# The base of every ValdRelease, unless DEFAULT_VRS_PATH is set. Omitted fields have the defaults of Vald's chart.
apiVersion: vald.vdaas.org/v1
kind: ValdRelease
spec:
  agent:
    # Agents do not need each other to start.
    podManagementPolicy: Parallel
    # An agent saves its index on shutdown.
    terminationGracePeriodSeconds: 2400
    # The index manager or its jobs schedule indexing, instead of each agent.
    ngt:
      auto_index_check_duration: -1h
      auto_index_duration_limit: -1h
      auto_save_index_duration: -1h
