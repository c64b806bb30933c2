-- The job of docs/examples/jobs/airports.yaml for DuckDB, to be run in the folder of the data. It makes the table
-- airports. The value that most lists support wins, and among those that of the fresher list.
-- Unlike that job, it does not look up the countries that openflights gives by name.

CREATE TABLE statements AS
WITH lists AS (
    SELECT 3 AS freshness, icao, iata, name, country, lat, lon, elevation, tz
    FROM read_csv('airportsdata.csv.gz', types = {country: 'VARCHAR'})
    UNION ALL BY NAME
    SELECT 2 AS freshness, icao, iata, airport AS name, country_code AS country, latitude AS lat, longitude AS lon
    FROM read_csv('ip2location-old.csv.gz', types = {country_code: 'VARCHAR'})
    UNION ALL BY NAME
    SELECT 1 AS freshness, column05 AS icao, column04 AS iata, column01 AS name,
        column06 AS lat, column07 AS lon, column08 AS elevation, column11 AS tz
    FROM read_csv('openflights.dat.gz', header = false, nullstr = '\N')
),
cells AS (
    SELECT freshness, icao AS subject,
        unnest(['iata', 'name', 'country', 'tz', 'lat', 'lon', 'elevation']) AS predicate,
        unnest([NULL, NULL, NULL, NULL, 0.02, 0.02, 30]::DOUBLE[]) AS tolerance,
        unnest([iata, name, country, tz, lat::VARCHAR, lon::VARCHAR, elevation::VARCHAR]) AS value
    FROM lists
)
SELECT row_number() OVER () AS id, *, lower(trim(value)) AS folded, if(tolerance IS NULL, NULL, value)::DOUBLE AS number
FROM cells
WHERE subject <> '' AND value <> '';

CREATE TABLE answers AS
WITH supported AS (
    SELECT own.id, own.subject, own.predicate, own.value, own.freshness, count(*) AS voices,
        count_if(coalesce(abs(own.number - other.number) <= own.tolerance, own.folded = other.folded))::INTEGER AS supporters
    FROM statements AS own
    JOIN statements AS other ON own.subject = other.subject AND own.predicate = other.predicate
    GROUP BY ALL
)
SELECT subject, predicate, max_by(value, 4 * supporters + freshness) AS value,
    CASE WHEN max(voices) = 1 THEN 'single_source' WHEN max(supporters) = max(voices) THEN 'confirmed' ELSE 'disputed' END AS verdict
FROM supported
GROUP BY subject, predicate;

CREATE TABLE airports AS
PIVOT answers ON predicate IN ('country', 'elevation', 'iata', 'lat', 'lon', 'name', 'tz')
USING any_value(value) AS value, any_value(verdict) AS verdict
GROUP BY subject
ORDER BY subject;
