// TLS handshakes that would fail again. Only Node says why fetch has failed; a browser keeps that to itself.

export const CA_VARIABLE = "STEMECTL_CA";

/** The file that CA_VARIABLE names was needed, and is of no use. */
export class CAFileError extends Error {}

export function isUnknownCA(error: unknown): boolean {
  return /SELF_SIGNED_CERT|^UNABLE_TO_(GET_ISSUER|VERIFY_LEAF)|^CERT_(SIGNATURE_FAILURE|UNTRUSTED)/.test(codeOf(error));
}

/** What to do about a failure of fetch, unless another attempt may succeed. */
export function tlsRemedy(error: unknown): string | undefined {
  if (error instanceof CAFileError) return `correct ${CA_VARIABLE}`;
  if (isUnknownCA(error)) return `give the PEM file of the cluster's CA in ${CA_VARIABLE} or NODE_EXTRA_CA_CERTS`;

  const code = codeOf(error);
  if (/^(ERR_TLS_)?CERT_/.test(code)) {
    return "check that the certificate is for this host, and is valid by this machine's clock";
  }
  if (/^ERR_SSL_(WRONG_VERSION_NUMBER|PACKET_LENGTH_TOO_LONG)$/.test(code)) {
    return "this server does not use TLS, so begin its URL with http://";
  }
  return undefined;
}

function codeOf(error: unknown): string {
  const { code, cause } = Object(error);
  return String(cause?.code ?? code);
}
