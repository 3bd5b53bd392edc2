/** OpenSSL's codes for a chain that ends at no trusted authority. */
const UNTRUSTED = /^UNABLE_TO_(VERIFY_LEAF|GET_ISSUER)|SELF_SIGNED_CERT|^CERT_SIGNATURE_FAILURE/;

/** The likely cure for a refused certificate, by OpenSSL's code; undefined if the code says it all. */
export function certificateCure(code: string): string | undefined {
  if (UNTRUSTED.test(code)) {
    return "the peer's certificate comes from another CA: give both ends the same one, or the same secret if it is made from one";
  }
  if (code.includes('PEER_DID_NOT_RETURN_A_CERTIFICATE')) {
    return 'give the caller a certificate from our CA';
  }
  return undefined;
}
