/** A self-signed certificate for one run. Its key never leaves the process. */
import { generateKeyPairSync, sign, X509Certificate } from 'node:crypto';
import { AsnConvert, OctetString } from '@peculiar/asn1-schema';
import * as x509 from '@peculiar/asn1-x509';

const COMMON_NAME = '2.5.4.3';
const ECDSA_WITH_SHA256 = '1.2.840.10045.4.3.2';
const DAY_MS = 86_400_000;

export function createCertificate(iPAddress: string): { cert: string; key: string } {
  const { publicKey, privateKey } = generateKeyPairSync('ec', { namedCurve: 'P-256' });
  const keyInfo = publicKey.export({ type: 'spki', format: 'der' });
  const value = new x509.AttributeValue({ utf8String: 'etcd-list' });
  const commonName = new x509.AttributeTypeAndValue({ type: COMMON_NAME, value });
  const name = new x509.Name([new x509.RelativeDistinguishedName([commonName])]);
  const hosts = new x509.SubjectAlternativeName([new x509.GeneralName({ iPAddress })]);
  const extnValue = new OctetString(AsnConvert.serialize(hosts));
  const hostExtension = new x509.Extension({ extnID: x509.id_ce_subjectAltName, extnValue });
  const signatureAlgorithm = new x509.AlgorithmIdentifier({ algorithm: ECDSA_WITH_SHA256 });
  const inDays = (days: number): Date => new Date(Date.now() + days * DAY_MS);
  const tbsCertificate = new x509.TBSCertificate({
    version: x509.Version.v3,
    serialNumber: Uint8Array.of(1).buffer,
    signature: signatureAlgorithm,
    issuer: name,
    subject: name,
    validity: new x509.Validity({ notBefore: inDays(-1), notAfter: inDays(365) }),
    subjectPublicKeyInfo: AsnConvert.parse(keyInfo, x509.SubjectPublicKeyInfo),
    extensions: new x509.Extensions([hostExtension]),
  });
  const signatureValue = Uint8Array.from(sign('sha256', toDer(tbsCertificate), privateKey)).buffer;
  const signed = new x509.Certificate({ tbsCertificate, signatureAlgorithm, signatureValue });
  const key = privateKey.export({ type: 'pkcs8', format: 'pem' }).toString();
  return { cert: new X509Certificate(toDer(signed)).toString(), key };
}

const toDer = (value: object): Buffer => Buffer.from(AsnConvert.serialize(value));
