# One table of airports by ICAO code, from three public lists:
#   airportsdata.csv                            github.com/mborsetti/airportsdata
#   ip2location-old.csv, ip2location-new.csv    github.com/ip2location/ip2location-iata-icao
#   openflights.dat, openflights-countries.dat  github.com/jpatokal/openflights
#
#   stemectl load airports.yaml --dir DATA
#   stemectl table airports.csv --verdicts
#   stemectl load airports.yaml --dir DATA --file ip2location=DATA/ip2location-new.csv.gz
#
# The confidences let two lists outvote the third, and the fresher list win when it is one against one.
sources:
  airportsdata:
    file: airportsdata.csv.gz
    class: Expert
    mapping:
      subject_column: icao
      value_columns: [iata, name, country, lat, lon, elevation, tz]
      object_type: auto

  ip2location:
    file: ip2location-old.csv.gz
    class: Expert
    mapping:
      subject_column: icao
      value_columns: [iata, name, country, lat, lon]
      object_type: auto
      confidence: 0.9
      keep_last: true # the list gives a few codes to two airports
      fields:
        name: {from: airport}
        country: {from: country_code}
        lat: {from: latitude}
        lon: {from: longitude}
      skip:
        - {column: icao, if: ^$}

  openflights:
    file: openflights.dat.gz
    class: Expert
    mapping:
      column_names: [id, name, city, country_name, iata, icao, lat, lon, elevation, utc, dst, tz, type, src]
      subject_column: icao
      value_columns: [iata, name, country, lat, lon, elevation, tz]
      object_type: auto
      confidence: 0.8
      fields:
        country:
          from: country_name
          lookup_file: {path: openflights-countries.dat.gz, column_names: [name, iso, dafif], from: name, to: iso}
          otherwise: ""
      skip:
        - {column: icao, if: ^$}

predicates:
  iata: {type: code}
  name: {type: text}
  country: {type: code, description: ISO 3166 code}
  lat: {type: number, tolerance: 0.02}
  lon: {type: number, tolerance: 0.02}
  elevation: {type: number, tolerance: 30, description: in feet}
  tz: {type: text, description: IANA time zone}
