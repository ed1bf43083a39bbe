/**
 * A certificate in DER that takes OpenSSL 100 to 200 ms to parse. Its key has a curve of its own, over a prime p for
 * which 2^645 divides p - 1, and compressed points: OpenSSL computes two square roots modulo p, with a number of steps
 * that grows with the square of 645.
 */
export const SLOW_CERTIFICATE: Uint8Array = Buffer.from(
  [
    'MIICmzCCAoCgAwIBAgIBATAKBggqhkjOPQQDAjAPMQ0wCwYDVQQDDARub2RlMB4XDTI1MDEwMTAwMDAwMFoXDTM1MDEwMTAwMDAw',
    'MFowDzENMAsGA1UEAwwEbm9kZTCCAiYwggHLBgcqhkjOPQIBMIIBvgIBATBeBgcqhkjOPQEBAlMIvCAAAAAAAAAAAAAAAAAAAAAA',
    'AAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAATCBqgRTCHoP/+w7',
    'JYyVVj6JyaLsDSd4w56A7tmnzm4nQnDmbTC92mV2k0/fN9kP6Vh8uO2h8paafuyvmsaw7Z00cxMtDoPiwOdZ7nwv3CK2UK/6B2Zc',
    'Jz0EUwGhVMKVjR48ROmzHYULSyle9tNp7ilaFNPjhHwmeNHA+t5WQt4v5FoyehusjR3ljALWlKMDkeamrV5KDwh3wUT7qVUCK574',
    'DqiGjiXNIPAhxPclBFQCBtkJDFIAGuZnR7guouohxgZlf1pBRRRjMqRBg/zdoagd19GiB3Hdmiek/UDf13igGuHQ7f/fvHc7GUw2',
    'H5vvF6cihaurBOACpAlOns436wun+8cCUwi8H///////////////////////////////////////////////////////////////',
    '////////////////////////////////////////////AgEBA1UAAwf7BZEbWhjrdna5E2VUiS+u+deyFUzhl/SG+0T6ER44RhXp',
    'COAKA04A/Bhp7X1mat1um47HCrZGLY0IPN2eIRlsUuLWQNatL9amj7OMV8wOtl9+MAoGCCqGSM49BAMCAwkAMAYCAQUCAQc=',
  ].join(''),
  'base64',
);
