package wavetank

import (
	"crypto/tls"
	"crypto/x509"
	"os"
	"regexp"
	"strings"
)

// Security holds what a client needs on a secured cluster. A field that does not apply is empty.
type Security struct {
	// Protocol is the security protocol of Bootstrap, such as "SASL_SSL".
	Protocol string `json:"security_protocol"`
	// Mechanism is the first enabled SASL mechanism that takes a password, or else "OAUTHBEARER".
	Mechanism string `json:"sasl_mechanism"`
	// User is the first --sasl-user, or else the alphabetically first user of a JAAS config.
	User string `json:"sasl_username"`
	// Password is that user's password.
	Password string `json:"sasl_password"`
	// TokenURL is the OAuth token endpoint, which takes User and Password as the client's id and secret.
	TokenURL string `json:"oauth_token_url"`
	// Token authenticates a Pulsar client.
	Token string `json:"token"`
	// CAFile is the PEM file of the authority that clients must trust.
	CAFile string `json:"tls_ca"`
	// ClientFile is a PEM file with a client's key and certificate.
	ClientFile string `json:"tls_client"`
}

// An attached cluster reveals no login, and any other only that of the alphabetically first user. These patterns
// search the arguments, which are joined with NUL.
var (
	userArgument       = regexp.MustCompile(`--sasl-user[\x00=]([^:\x00]*):([^\x00]*)`)
	mechanismsArgument = regexp.MustCompile(`(?:--sasl-mechanisms[\x00=]|sasl\.enabled\.mechanisms=)([^\x00]*)`)
	foreignAuthority   = regexp.MustCompile(`--tls-ca|tlsTrustCertsFilePath=`)
	passwordMechanism  = regexp.MustCompile(`PLAIN|SCRAM-SHA-\d+`)
)

func (security *Security) complete(options []Option) {
	words := ""
	for _, option := range options {
		words += strings.Join(option, "\x00") + "\x00"
	}
	// The file of an attached cluster may be on another machine.
	if _, err := os.Stat(security.CAFile); err != nil {
		security.CAFile = ""
	}
	if foreignAuthority.MatchString(words) {
		security.ClientFile = ""
	}
	user := userArgument.FindStringSubmatch(words)
	if user == nil || !strings.HasPrefix(security.Protocol, "SASL") {
		return
	}
	security.User, security.Password = user[1], user[2]
	if security.Mechanism != "" {
		return
	}
	security.Mechanism = "PLAIN"
	if enabled := mechanismsArgument.FindStringSubmatch(words); enabled != nil {
		if security.Mechanism = passwordMechanism.FindString(enabled[1]); security.Mechanism == "" {
			security.Mechanism = "OAUTHBEARER"
		}
	}
}

// TLSConfig trusts the cluster's authority and presents its client certificate. It is nil for a cluster without TLS.
func (tank *Tank) TLSConfig() *tls.Config {
	tank.t.Helper()
	if !strings.HasSuffix(tank.Security.Protocol, "SSL") {
		return nil
	}
	config := &tls.Config{}
	if file := tank.Security.CAFile; file != "" {
		authority, err := os.ReadFile(file)
		if err != nil {
			tank.t.Fatalf("wavetank: %v", err)
		}
		config.RootCAs = x509.NewCertPool()
		config.RootCAs.AppendCertsFromPEM(authority)
	}
	if file := tank.Security.ClientFile; file != "" {
		certificate, err := tls.LoadX509KeyPair(file, file)
		if err != nil {
			tank.t.Fatalf("wavetank: %v", err)
		}
		config.Certificates = []tls.Certificate{certificate}
	}
	return config
}
