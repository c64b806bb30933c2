package main

import _ "golang.org/x/crypto/x509roots/fallback" // public authorities where the system has none, as in the image
