---
cdiVersion: 0.7.0
kind: nvidia.com/gpu
devices:
    - name: "0"
      containerEdits:
        deviceNodes: &first
            - path: /dev/nvidia1
              hostPath: HOST/dev/nvidia1
            - path: /dev/dri/renderD128
              hostPath: HOST/dev/renderD128
              permissions: rw
        additionalGids:
            - 0
            - 44
    - name: "1"
      containerEdits:
        deviceNodes:
            - path: /dev/nvidia0
              hostPath: HOST/dev/nvidia0
    - name: GPU-00000000-0000-0000-0000-000000000000
      containerEdits:
        deviceNodes: *first
    - name: all
      containerEdits:
        deviceNodes:
            - path: /dev/nvidia0
              hostPath: HOST/dev/nvidia0
            - path: /dev/nvidia1
              hostPath: HOST/dev/nvidia1
containerEdits:
    env:
        - NVIDIA_VISIBLE_DEVICES=void
        - GREETING=cdi
    deviceNodes:
        - path: /dev/nvidia-uvm
          hostPath: HOST/dev/nvidia-uvm
        - path: /dev/nvidiactl
          hostPath: HOST/dev/nvidiactl
          type: c
          major: 195
          minor: 255
          fileMode: 438
          permissions: rwm
    mounts:
        - hostPath: HOST/libcuda.so.550.54.15
          containerPath: /usr/lib/libcuda.so.550.54.15
          options:
            - ro
            - nosuid
            - nodev
            - rbind
            - rprivate
    hooks:
        - hookName: createContainer
          path: HOST/bin/nvidia-cdi-hook
          args:
            - nvidia-cdi-hook
            - create-symlinks
            - --link
            - libcuda.so.550.54.15::/usr/lib/libcuda.so.1
          env:
            - NVIDIA_CTK_DEBUG=false
