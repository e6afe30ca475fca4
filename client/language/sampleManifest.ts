import { window, workspace } from 'vscode';

const SAMPLE = `# Use Quick Fix on the mark.
apiVersion: v1
kind: Service
metadata: { name: checkout }
spec:
  selector:
    app: chekout
  ports: [{ port: 80 }]
---
apiVersion: v1
kind: Pod
metadata:
  name: checkout
  labels: { app: checkout }
spec:
  containers: [{ name: web, image: nginx }]
`;

export async function openSampleManifest(): Promise<void> {
  const document = await workspace.openTextDocument({ language: 'yaml', content: SAMPLE });
  await window.showTextDocument(document);
}
