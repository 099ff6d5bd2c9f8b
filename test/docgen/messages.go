package docgen

// writeWebhookSection documents webhook requests and how to verify their signatures.
func writeWebhookSection(p *page) {
	p.heading("Messages")
	p.paragraph("A `webhook` receiver gets a POST request with a JSON body. [Monitoring and notifications](../monitoring.md#send-notifications) describes its fields, the kinds of notification, and retries.")
	p.paragraph("If the receiver has a `secret`, the header `Migrator-Signature: t=1796040000,v1=5f2b...` contains the Unix time and the hex-encoded HMAC-SHA256 of that time, a dot and the raw request body:")
	p.code("python", `def is_from_migrator(secret: bytes, header: str, body: bytes) -> bool:
    part = dict(p.split("=", 1) for p in header.split(","))
    want = hmac.new(secret, part["t"].encode() + b"." + body, hashlib.sha256).hexdigest()
    return hmac.compare_digest(want, part["v1"]) and abs(time.time() - int(part["t"])) < 300`)
}
