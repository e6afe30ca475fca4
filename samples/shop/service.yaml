# shop/service.yaml
apiVersion: v1
kind: Service
metadata:
  name: web
spec:
  selector:
    app: storefornt
  ports:
    - port: 80
