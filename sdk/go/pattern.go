package compattest

import (
	"encoding"
	"encoding/json"
	"fmt"
	"reflect"
	"regexp"
	"strconv"
	"strings"
	"time"
)

const patternRemedy = "use a map or Match.Where"

var (
	jsonMarshaler = reflect.TypeOf((*json.Marshaler)(nil)).Elem()
	textMarshaler = reflect.TypeOf((*encoding.TextMarshaler)(nil)).Elem()
)

// pattern has what encoding/json loses of a Match.
type pattern struct {
	omissions []omission
	hasTime   bool
}

// omission is a struct field that the server does not compare.
type omission struct {
	// path starts with "Key" or "Value".
	path   []string
	value  reflect.Value
	reason string
	// isIntended is false for a zero field beside compared ones, which a partial pattern may just have left out.
	isIntended bool
}

func inspectMatch(match Match) (*pattern, error) {
	// This refuses functions and cycles.
	if _, err := json.Marshal([]any{match.Key, match.Value, match.Headers}); err != nil {
		return nil, fmt.Errorf("the pattern cannot be compared: %w; %s", err, patternRemedy)
	}
	p := &pattern{}
	if err := p.walk([]string{"Key"}, reflect.ValueOf(match.Key)); err != nil {
		return nil, err
	}
	if err := p.walk([]string{"Value"}, reflect.ValueOf(match.Value)); err != nil {
		return nil, err
	}
	// Headers are compared as bytes, so their omissions widen nothing.
	return p, new(pattern).walk([]string{"Headers"}, reflect.ValueOf(match.Headers))
}

func (p *pattern) walk(path []string, value reflect.Value) error {
	for value.Kind() == reflect.Pointer || value.Kind() == reflect.Interface {
		value = value.Elem()
	}
	switch {
	case !value.IsValid() || isBytes(value):
		return nil
	case value.Type() == reflect.TypeOf(regexp.Regexp{}):
		return fmt.Errorf("%s is a regular expression; apply it in Match.Where", strings.Join(path, "."))
	case marshalsItself(value):
		p.hasTime = p.hasTime || value.Type() == reflect.TypeOf(time.Time{})
		return nil
	}

	switch value.Kind() {
	case reflect.Struct:
		return p.walkStruct(path, value)
	case reflect.Map:
		for _, key := range value.MapKeys() {
			if err := p.walk(extend(path, fmt.Sprint(key)), value.MapIndex(key)); err != nil {
				return err
			}
		}
	case reflect.Slice, reflect.Array:
		for i := 0; i < value.Len(); i++ {
			if err := p.walk(extend(path, strconv.Itoa(i)), value.Index(i)); err != nil {
				return err
			}
		}
	}
	return nil
}

func (p *pattern) walkStruct(path []string, value reflect.Value) error {
	var omissions []omission
	hasExported, hasCompared := false, false
	// A generated Protobuf message keeps its bookkeeping in unexported fields.
	_, isGenerated := reflect.PointerTo(value.Type()).MethodByName("ProtoReflect")
	fields := fieldsOf(value)
	for _, field := range fields {
		fieldPath := extend(path, field.name)
		hasExported = hasExported || field.isExported
		switch {
		case !field.isExported && (isGenerated || exportsName(fields, field.name)):
		case !field.isExported:
			omissions = append(omissions, omission{fieldPath, field.value, "is unexported", !field.value.IsZero()})
		case field.omitsEmpty && isEmpty(field.value):
			omissions = append(omissions, omission{fieldPath, field.value, "is empty and has omitempty or omitzero", false})
		default:
			hasCompared = true
			if err := p.walk(fieldPath, field.value); err != nil {
				return err
			}
		}
	}
	isWholePattern := len(path) == 1
	if isWholePattern && !hasExported && len(omissions) > 0 && !value.IsZero() {
		return fmt.Errorf("%s (%s) has only unexported fields, so it would match every object; %s", strings.Join(path, "."), value.Type(), patternRemedy)
	}
	for _, omitted := range omissions {
		omitted.isIntended = omitted.isIntended || (isWholePattern && !hasCompared)
		p.omissions = append(p.omissions, omitted)
	}
	return nil
}

// verify compares the omitted fields with the record that the server has found.
func (p *pattern) verify(record Record) (warnings, problems []string) {
	if len(p.omissions) == 0 {
		return nil, nil
	}
	content := map[string]any{"Key": parseJSON(record.Key), "Value": parseJSON(record.Value)}
	for _, omitted := range p.omissions {
		actual := memberAt(content, omitted.path)
		if (isEmpty(omitted.value) && isEmptyJSON(actual)) || fmt.Sprint(omitted.value) == fmt.Sprint(actual) {
			continue
		}
		text := fmt.Sprintf("%s was not compared because it %s, and the record has %v", strings.Join(omitted.path, "."), omitted.reason, actual)
		if omitted.isIntended && actual != nil {
			problems = append(problems, text+"; "+patternRemedy)
		} else {
			warnings = append(warnings, text+"; "+patternRemedy)
		}
	}
	return warnings, problems
}

type structField struct {
	name                   string
	value                  reflect.Value
	isExported, omitsEmpty bool
}

// fieldsOf includes the fields of embedded structs, as encoding/json does.
func fieldsOf(value reflect.Value) []structField {
	var fields []structField
	for i := 0; i < value.NumField(); i++ {
		field, content := value.Type().Field(i), value.Field(i)
		tag := field.Tag.Get("json")
		name, options, _ := strings.Cut(tag, ",")
		isEmbedded := field.Anonymous && reflect.Indirect(content).Kind() == reflect.Struct
		if tag == "-" {
			continue
		}
		if isEmbedded && name == "" {
			fields = append(fields, fieldsOf(reflect.Indirect(content))...)
			continue
		}
		if name == "" {
			name = field.Name
		}
		omitsEmpty := strings.Contains(options, "omitzero") || (strings.Contains(options, "omitempty") && content.Kind() != reflect.Struct)
		fields = append(fields, structField{name, content, field.IsExported() || isEmbedded, omitsEmpty})
	}
	return fields
}

// exportsName is true if the record's member of that name belongs to an exported field.
func exportsName(fields []structField, name string) bool {
	for _, field := range fields {
		if field.isExported && strings.EqualFold(field.name, name) {
			return true
		}
	}
	return false
}

func marshalsItself(value reflect.Value) bool {
	kind := value.Type()
	if value.CanAddr() {
		kind = reflect.PointerTo(kind)
	}
	return kind.Implements(jsonMarshaler) || kind.Implements(textMarshaler)
}

// isBytes is true for []byte and its named types, except those with their own JSON form, such as json.RawMessage.
func isBytes(value reflect.Value) bool {
	return value.Kind() == reflect.Slice && value.Type().Elem() == reflect.TypeOf(byte(0)) && !marshalsItself(value)
}

// isTypedNil is true for a value such as []byte(nil), which Send writes as null.
func isTypedNil(data any) bool {
	encoded, _ := json.Marshal(data)
	return data != nil && string(encoded) == "null"
}

func isEmpty(value reflect.Value) bool {
	if value.Kind() == reflect.Map || value.Kind() == reflect.Slice {
		return value.Len() == 0
	}
	return value.IsZero()
}

func isEmptyJSON(data any) bool {
	if number, ok := data.(json.Number); ok {
		value, err := number.Float64()
		return err == nil && value == 0
	}
	return data == nil || isEmpty(reflect.ValueOf(data))
}

// parseJSON returns nil for other text.
func parseJSON(text string) any {
	var data any
	decoder := json.NewDecoder(strings.NewReader(text))
	decoder.UseNumber()
	_ = decoder.Decode(&data)
	return data
}

func memberAt(data any, path []string) any {
	if len(path) == 0 {
		return data
	}
	switch parent := data.(type) {
	case map[string]any:
		if member, ok := parent[path[0]]; ok {
			return memberAt(member, path[1:])
		}
		for name, member := range parent {
			if strings.EqualFold(name, path[0]) {
				return memberAt(member, path[1:])
			}
		}
	case []any:
		if index, err := strconv.Atoi(path[0]); err == nil && index >= 0 && index < len(parent) {
			return memberAt(parent[index], path[1:])
		}
	}
	return nil
}

func extend(path []string, name string) []string {
	return append(append([]string{}, path...), name)
}
